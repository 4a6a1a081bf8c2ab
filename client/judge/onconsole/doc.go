// Package onconsole checks a set that ran on a submission's own console. A console runs the set by itself, and may
// print nothing but the final balances. So the package searches for a witness: one correct execution of the set that
// explains everything that was printed.
//
//	record → Evidence → Hypothesis → witness.Problem → Solution → findings
//
// The [Evidence] indexes the output. A [Hypothesis] settles what the output leaves open, such as which node LF has
// stopped. Under each hypothesis, the evidence becomes a problem for package witness. The [Solution] that explains most
// decides. [Check] is the place to begin reading.
//
// If balances are kept from set to set, [Carry] works out what each set starts from.
package onconsole
