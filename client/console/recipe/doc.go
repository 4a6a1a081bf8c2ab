// Package recipe works out from a project's files how it may be built and started. It runs nothing: every recipe is
// a guess until somebody has tried it.
//
//   - A recipe has the commands that build a project and start its processes.
//   - The instructions are the READMEs and scripts. They are often outdated, so they count only as far as the source
//     agrees with them.
//   - A program is an entry point of the source, or a command of the instructions that starts something else.
//   - A toolchain is one way to build the project, with the programs that it yields. If a build file names them, they
//     are taken from the built copy.
//   - A part is a place in a recipe: the client, the servers, or a further process such as a relay. It has options,
//     which differ in program, arguments and working directory.
//
// A Search changes only the part that has failed:
//
//	search := recipe.Read(os.DirFS(dir)).Search()
//	for r, more := search.Next(); more; r, more = search.Next() {
//		switch built, failure := try(r); {
//		case failure != nil:
//			search.Failed(*failure)
//		case r.Start == "":
//			search.Built(built)
//		default:
//			return r
//		}
//	}
//	r, failure := search.Obstacle()
//
// The client, the servers and a relay are told apart by their names, and by which of them reads the keyboard. After a
// failure, the search changes the arguments or the working directory of the process that has failed. If that lacks a
// known Python package or a folder for its files, the build gets pip install or mkdir. The commands of the README come last,
// in their order.
package recipe
