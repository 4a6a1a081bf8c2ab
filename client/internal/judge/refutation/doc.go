// Package refutation names the reasons why no execution explains a group of items, and makes their findings.
package refutation
