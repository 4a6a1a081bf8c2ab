// Package onconsole checks a set that ran with a submission's own console. A console may show nothing but balances, so the
// package searches for one execution that explains them (witness*.go), and says what they cannot show. Carry follows
// kept balances from set to set.
package onconsole
