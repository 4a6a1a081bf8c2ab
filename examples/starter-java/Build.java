// Builds the bank for paxbank, in a fraction of Maven's time. Maven fetches the libraries and
// generates the messages, but only after pom.xml or proto/ has changed. Your own classes are
// always compiled afresh.
//
// An IDE and "mvn compile" do not need this file. If your pom.xml comes to do more, as with an
// annotation processor, see README.md.

final Path libraries = Path.of("target/lib");
final Path generated = Path.of("target/generated-sources/protobuf");
final Path messages = Path.of("target/quick/messages");
final Path classes = Path.of("target/quick/classes");
final Path builtFrom = Path.of("target/quick/built-from");

void main() throws Exception {
  String inputs = fingerprint();
  if (!Files.exists(builtFrom) || !Files.readString(builtFrom).equals(inputs + madeFiles())) {
    delete(builtFrom, libraries, generated, Path.of("target/protobuf-maven-plugin"));
    maven("process-resources");
    compile(generated, messages);
    Files.writeString(builtFrom, inputs + madeFiles());
  }
  compile(Path.of("src/main/java"), classes);
}

/** Returns a text that changes with all that the libraries and the messages depend on. */
String fingerprint() throws Exception {
  MessageDigest digest = MessageDigest.getInstance("SHA-256");
  digest.update(Files.readAllBytes(Path.of("pom.xml")));
  for (Path file : filesIn(Path.of("proto"), ".proto")) {
    digest.update(file.toString().getBytes());
    digest.update(Files.readAllBytes(file));
  }
  return Runtime.version() + " " + HexFormat.of().formatHex(digest.digest());
}

/** Lists the libraries and the messages, which Maven or a person may have changed meanwhile. */
String madeFiles() throws IOException {
  return filesIn(libraries, ".jar") + " " + filesIn(messages, ".class").size();
}

void maven(String phase) throws Exception {
  String program = File.separatorChar == '/' ? "mvn" : "mvn.cmd";
  endUnless0(new ProcessBuilder(program, "--quiet", "--batch-mode", phase).inheritIO().start().waitFor());
}

/** Compiles the sources of a directory into an empty one, so that no old class is left. */
void compile(Path sources, Path output) throws IOException {
  delete(output);
  Files.createDirectories(output);

  StringJoiner classPath = new StringJoiner(File.pathSeparator).add(messages.toString());
  filesIn(libraries, ".jar").forEach(jar -> classPath.add(jar.toString()));
  List<String> arguments = new ArrayList<>(List.of("-g", "-proc:none", "-d", output.toString(), "-cp", classPath.toString()));
  filesIn(sources, ".java").forEach(file -> arguments.add(file.toString()));

  ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
  endUnless0(javac.run(System.out, System.err, arguments.toArray(String[]::new)));
}

List<Path> filesIn(Path directory, String ending) throws IOException {
  if (!Files.exists(directory)) {
    return List.of();
  }
  try (Stream<Path> all = Files.walk(directory, FileVisitOption.FOLLOW_LINKS)) {
    return all.filter(file -> file.toString().endsWith(ending) && Files.isRegularFile(file)).sorted().toList();
  }
}

void delete(Path... trees) throws IOException {
  for (Path tree : trees) {
    if (Files.exists(tree)) {
      try (Stream<Path> all = Files.walk(tree)) {
        for (Path file : all.toList().reversed()) {
          Files.delete(file);
        }
      }
    }
  }
}

void endUnless0(int status) {
  if (status != 0) {
    System.exit(status);
  }
}
