// Package tryout starts a console once, types nothing, and says whether it comes to wait for input. If not, it says
// which process has failed, with the first real error of its output or of a log file that the program has written.
package describe
