package score

const SeeGroups = " The class page groups equal failures."

// The reviews of a build or start that lacks something.
var (
	NotFetched       = Review{"a dependency is missing", "Grade again with --fetch, which lets builds download."}
	NotFetchable     = Review{"a dependency could not be downloaded", "fetch.log names the cause for each file, and what mends it. Then grade again with --fetch."}
	AbsentModule     = Review{"it imports a module that is neither among its files nor in the packages that it asks for", "Ask the student for the file or the package's name, add it to a copy and grade that; or set a score in `overrides`."}
	MissingTool      = Review{"a compiler or tool is missing", "Install it, name it in the suite's `tools` if it is in a home directory, and grade again."}
	UnclearRoot      = Review{"it is not clear which folder is the project", "Copy the right one to a directory with the submission's name, and grade that."}
	OtherSystem      = Review{"it depends on the student's machine", "Read its report. Then correct a copy and grade that, or set a score in `overrides`."}
	OtherShell       = Review{"it needs bash, and sh is not bash here", "Start its script with bash in a copy and grade that, or set a score in `overrides`."}
	OldCompiler      = Review{"the compiler does not fit its source", "Install the version that it was written for, and grade again."}
	OtherVersion     = Review{"this machine has another version than the suite names", "Install that version, or correct the suite's `versions`. Then grade again."}
	CompileError     = Review{"its source does not compile on this machine", "If it is for another version or system, install that and grade again. If not, set a score." + SeeGroups}
	MissingModule    = Review{"an import was not found", "The project may lack its list of dependencies, such as go.mod. If not, install the library or add it to the suite's `provide`, and grade again; or set a score." + SeeGroups}
	UnexplainedBuild = Review{"its build failed", "paxbank cannot tell whose fault that is. If this machine lacks something, install it and grade again. If not, set a score." + SeeGroups}
	MisfitBuild      = Review{"the build command does not fit its folders", "Correct it: " + supplyDescription + "."}
)
