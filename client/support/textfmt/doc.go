// Package textfmt formats numbers, lists and quoted text for messages, so that all commands show them alike. It is pure.
package textfmt
