// Package crashlog finds the error in the output of a build or a program.
//
// [FirstError] finds the lines that say why it has failed. The end of an output seldom does: there, a script repeats its
// command, or a build tool gives advice.
//
// [Exceptions] finds exceptions, and their place in the source. From
//
//	Exception in thread "worker" java.lang.NullPointerException: no ballot
//		at java.base/java.util.Objects.requireNonNull(Objects.java:259)
//		at bank.Node.accept(Node.java:42)
//
// it takes the message "java.lang.NullPointerException: no ballot" and the place "Node.java:42".
//
// [TraceAt] has more of such a trace, and [ReadDump] reads the stacks of all threads that a program has printed on request.
//
// An exception is no verdict. Right programs print many, for example when a node that is down refuses a connection.
package crashlog
