package textfmt

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// MaxNamed limits the items or transfers in a sentence.
const MaxNamed = 6

// List joins the first elements of a list, up to most, and says how many are left out: "1, 2 and 3 more".
func List[T any](list []T, most int) string {
	if len(list) <= most {
		return Join(list, ", ", ", ")
	}
	return fmt.Sprintf("%s and %d more", Join(list[:most], ", ", ", "), len(list)-most)
}

// And names all elements of a list: "a", "a and b", "a, b and c".
func And[T any](list []T) string { return Join(list, ", ", " and ") }

// Join puts a separator between the elements of a list, and another one before the last.
func Join[T any](list []T, separator, last string) string {
	var out strings.Builder
	for i, v := range list {
		switch {
		case i == 0:
		case i == len(list)-1:
			out.WriteString(last)
		default:
			out.WriteString(separator)
		}
		fmt.Fprint(&out, v)
	}
	return out.String()
}

// Remarks joins those remarks that are not empty.
func Remarks(remarks ...string) string {
	return strings.Join(slices.DeleteFunc(remarks, func(r string) bool { return r == "" }), "; ")
}

// SortedKeys returns the keys of a map in the order in which they are listed.
func SortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
