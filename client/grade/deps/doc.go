// Package deps lets the package managers of a build download through a download proxy, and provides what a project
// declares but its build does not install. docs/reference/dependencies.md describes it for users.
//
//	s, err := deps.Open(ctx, request)
//	defer s.Close()
//	err = s.Prepare(ctx, work) // a fresh copy
//	outcome, err := s.Run(ctx, step)
//	err = s.Complete(ctx)      // if it has built
//	s.Environment.Apply(policy) // of nodes and consoles, which get no download proxy
//
// All that a package manager writes lies in the copy, and none of it returns to the store. The one exception is
// Go, whose modules are unpacked and compiled once for a class, by a step that sees no code of a student.
package deps
