// Package examine leads from the record of a set to its verdict and points:
//
//	record → evidence → findings → verdict
//
// [Set] is the only way in. It lets package onnodes or package onconsole gather the evidence and check it, lets package
// expect check the rows of the expected file, and adds up the findings.
package examine
