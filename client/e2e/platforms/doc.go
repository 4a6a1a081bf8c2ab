// Package platforms has only tests. They run a student's first commands on the system that PAXBANK_PLATFORM names:
//
//	native          this one
//	wine            Windows, as Wine imitates it
//	macos-on-linux  Linux, with the source files for macOS
package platforms
