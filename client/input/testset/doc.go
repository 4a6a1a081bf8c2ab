// Package testset parses CSV test sets and expected files. A test set contains numbered sets
// of commands, each with the nodes that are live at its start. An expected file contains
// the checks for them.
//
//	file, err := testset.Parse("my.csv", data)   // err lists all errors
//	errs := file.Check(&file.Sets[0], topology)  // unknown items and nodes
//	err = file.Format(os.Stdout)                 // the canonical form
//	rows, err := testset.ParseExpected("my.expected.csv", data)
//
// Parsing and checking are separate steps, because the sets of a file may run on different
// topologies. Check also gives named items their numbers.
//
// # Dialects
//
// Test sets come from spreadsheets and editors, and their syntax differs. Each construct is
// treated in one of three ways:
//
//   - Accepted: it is unambiguous and common.
//   - Accepted with a warning: it is unambiguous but unusual, or part of the row is ignored.
//   - Rejected: it is invalid or ambiguous, and nothing runs. Errors have the file, line and
//     column of the wrong word and a suggestion. All errors of a file are reported together.
//     Lines and columns are counted from 1 in characters, as in editors.
//
// Nothing is ignored without a warning.
//
//	            accepted                         with a warning                   rejected
//	text        UTF-8; UTF-16 with a byte order  other bytes in titles, notes     other bytes elsewhere;
//	            mark; \n, \r\n, \r; no-break     and comments; typographic        NUL bytes, UTF-32
//	            and zero-width spaces            quotes, dashes, full-width
//	                                             characters
//	rows        comma, tab or semicolon,         title before the header;         text after a closing
//	            chosen by content or sep=; no    header repeated; #3,(7) as a     quote; a quote that is
//	            header, any header; blank rows;  comment                          never closed
//	            # comments; empty columns;
//	            brackets protect commas
//	set         7, Set 7, Test 7, "#7", 7. ,     7.0                              anything else; a number
//	            any order, any gaps, repeated                                     that comes back later
//	            on every row                     no number in the whole file      none, but blank rows
//	nodes       n1, N1, S1, 1, node 1; lists     n1-n9, n1..n9, [n1, …, n9];      unknown or listed twice;
//	            in [ ], { }, (n1, n2), quotes    a comma at the end               other nodes on a later
//	            or bare, separated by , ; or                                      row; (1, 2)
//	            blanks; a list for each cluster;
//	            All, [] or empty: all
//	commands    (s, r, amt), (s), (s,), F(n3),   -1002, which was (1002); 2.0;    unknown item or cluster;
//	            fail(3), R, recover, LF,         $2; (1 -> 2, 3); (1; 2; 3);      amount below 1; 3.5;
//	            LF(c2), lf; P(n1 | n2, c2),      1, 2, 3 or 1 2 3 in one or in    [1, 2, 3]; P with one
//	            P(n1 > *), H, H(n1); M(7, c2),   three cells; F n3; F[n3];        group; other levels than
//	            PrintReshard; several with ;     F(n3, n4); a transfer to         those of level.go
//	            , or a newline between;          oneself, or with a level
//	            (s, eventual), (s, RYW)
//	items       numbers; names that the                                           names where the topology
//	            topology gives                                                    gives none
//	further     contact nodes, fourth or named   contact nodes without a          commands; Byzantine nodes
//	columns     so by the header; set number,    header; notes
//	            commands and live nodes in any
//	            order that the header gives
//
// dialect.go goes the other way: it writes test sets as a course writes its own.
package testset
