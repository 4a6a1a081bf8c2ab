package schema

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"
)

const (
	// maxText is about the length of a text. It has the beginning of longer messages, and more
	// where something is left out.
	maxText = 600
	more    = "\u2026"
	// maxString bounds one string in it, and maxDepth how deep messages are nested.
	maxString = 100
	maxDepth  = 10
)

// Text returns what a message says as JSON, or nil if it is empty. answer: it answers the method.
func (s *Schema) Text(method string, answer bool, message []byte) json.RawMessage {
	if len(message) == 0 {
		return nil
	}
	w := &writer{}
	if m := s.method(method); m != nil {
		d := m.Input()
		if answer {
			d = m.Output()
		}
		if known := dynamicpb.NewMessage(d); proto.Unmarshal(message, known) == nil {
			w.message(known, 0)
			return w.out
		}
	}
	w.bytes(message, 0)
	return w.out
}

// writer writes JSON.
type writer struct{ out []byte }

// each writes the parts of a list or an object, until there are enough.
func (w *writer) each(brackets string, count int, write func(i int)) {
	w.out = append(w.out, brackets[0])
	for i := range count {
		if i > 0 {
			w.out = append(w.out, ',')
		}
		if len(w.out) > maxText {
			if w.string(more); brackets == "{}" {
				w.out = append(w.out, `:""`...)
			}
			break
		}
		write(i)
	}
	w.out = append(w.out, brackets[1])
}

func (w *writer) key(name string) {
	w.string(name)
	w.out = append(w.out, ':')
}

func (w *writer) string(s string) {
	if len(s) > maxString {
		end := maxString
		for !utf8.RuneStart(s[end]) {
			end--
		}
		s = s[:end] + more
	}
	text, _ := json.Marshal(s) // a string has no error
	w.out = append(w.out, text...)
}

// message writes a message whose fields have names.
func (w *writer) message(m protoreflect.Message, depth int) {
	var set []protoreflect.FieldDescriptor
	for fields, i := m.Descriptor().Fields(), 0; i < fields.Len(); i++ {
		if f := fields.Get(i); m.Has(f) {
			set = append(set, f)
		}
	}
	w.each("{}", len(set), func(i int) {
		f := set[i]
		w.key(string(f.Name()))
		switch v := m.Get(f); {
		case f.IsList():
			w.each("[]", v.List().Len(), func(k int) { w.value(f, v.List().Get(k), depth) })
		case f.IsMap():
			var keys []protoreflect.MapKey
			v.Map().Range(func(k protoreflect.MapKey, _ protoreflect.Value) bool {
				keys = append(keys, k)
				return true
			})
			slices.SortFunc(keys, func(a, b protoreflect.MapKey) int { return strings.Compare(a.String(), b.String()) })
			w.each("{}", len(keys), func(k int) {
				w.key(keys[k].String())
				w.value(f.MapValue(), v.Map().Get(keys[k]), depth)
			})
		default:
			w.value(f, v, depth)
		}
	})
}

func (w *writer) value(f protoreflect.FieldDescriptor, v protoreflect.Value, depth int) {
	switch f.Kind() {
	case protoreflect.MessageKind, protoreflect.GroupKind:
		if depth == maxDepth {
			w.string(more)
			return
		}
		w.message(v.Message(), depth+1)
	case protoreflect.EnumKind:
		if name := f.Enum().Values().ByNumber(v.Enum()); name != nil {
			w.string(string(name.Name()))
			return
		}
		w.out = strconv.AppendInt(w.out, int64(v.Enum()), 10)
	case protoreflect.StringKind:
		w.string(v.String())
	case protoreflect.BytesKind:
		w.bytes(v.Bytes(), depth+1)
	case protoreflect.FloatKind, protoreflect.DoubleKind:
		w.number(v.Float())
	default:
		w.out = fmt.Append(w.out, v.Interface())
	}
}

func (w *writer) number(n float64) {
	if math.IsNaN(n) || math.IsInf(n, 0) {
		w.string(fmt.Sprint(n))
		return
	}
	w.out = strconv.AppendFloat(w.out, n, 'g', -1, 64)
}

// bytes writes what can be JSON, a text or a message without names.
func (w *writer) bytes(data []byte, depth int) {
	if len(data) > 1 && (data[0] == '{' || data[0] == '[') {
		var whole bytes.Buffer
		if json.Compact(&whole, data) == nil {
			w.json(whole.Bytes(), depth)
			return
		}
	}
	fields, ok := split(data)
	if (depth > 0 || !ok) && printable(data) {
		w.string(string(data))
		return
	}
	if ok && depth < maxDepth {
		w.numbered(fields, depth)
		return
	}
	w.string(fmt.Sprintf("%d bytes", len(data)))
}

// json writes valid JSON, or the beginning of it.
func (w *writer) json(data []byte, depth int) {
	if len(w.out)+len(data) <= maxText {
		w.out = append(w.out, data...)
		return
	}
	var list []json.RawMessage
	if json.Unmarshal(data, &list) == nil && depth < maxDepth {
		w.each("[]", len(list), func(i int) { w.json(list[i], depth+1) })
		return
	}
	d := json.NewDecoder(bytes.NewReader(data))
	if begin, err := d.Token(); begin != json.Delim('{') || err != nil || depth == maxDepth {
		var text string
		if json.Unmarshal(data, &text) != nil {
			text = string(data) // a number
		}
		w.string(text)
		return
	}
	var names []string
	var values []json.RawMessage
	for d.More() {
		name, _ := d.Token() // the text is valid
		var value json.RawMessage
		_ = d.Decode(&value)
		names, values = append(names, fmt.Sprint(name)), append(values, value)
	}
	w.each("{}", len(names), func(i int) {
		w.key(names[i])
		w.json(values[i], depth+1)
	})
}

func printable(data []byte) bool {
	return !bytes.ContainsFunc(data, func(r rune) bool { return r == utf8.RuneError || !unicode.IsPrint(r) })
}

// field is a field of a message without a description, with all of its values.
type field struct {
	number protowire.Number
	kind   protowire.Type
	values [][]byte // without their tags
}

// split finds the fields of a message. ok: data can be one.
func split(data []byte) (fields []field, ok bool) {
	const most = 100 // fields of a message whose numbers are higher are texts by chance
	for len(data) > 0 {
		number, kind, n := protowire.ConsumeTag(data)
		if n < 0 || number > most || kind == protowire.StartGroupType || kind == protowire.EndGroupType {
			return nil, false
		}
		data = data[n:]
		if n = protowire.ConsumeFieldValue(number, kind, data); n < 0 {
			return nil, false
		}
		value := data[:n]
		data = data[n:]
		at := slices.IndexFunc(fields, func(f field) bool { return f.number == number })
		if at < 0 {
			at = len(fields)
			fields = append(fields, field{number: number, kind: kind})
		}
		if fields[at].kind != kind {
			return nil, false
		}
		fields[at].values = append(fields[at].values, value)
	}
	return fields, true
}

// numbered writes a message whose fields have no names.
func (w *writer) numbered(fields []field, depth int) {
	w.each("{}", len(fields), func(i int) {
		f := &fields[i]
		w.key(strconv.Itoa(int(f.number)))
		write := func(k int) {
			switch v := f.values[k]; f.kind {
			case protowire.VarintType:
				n, _ := protowire.ConsumeVarint(v) // complete
				w.out = strconv.AppendInt(w.out, int64(n), 10)
			case protowire.Fixed64Type:
				n, _ := protowire.ConsumeFixed64(v)
				w.fixed(n, math.Float64frombits(n))
			case protowire.Fixed32Type:
				n, _ := protowire.ConsumeFixed32(v)
				w.fixed(uint64(n), float64(math.Float32frombits(n)))
			default:
				text, _ := protowire.ConsumeBytes(v)
				w.bytes(text, depth+1)
			}
		}
		if len(f.values) == 1 {
			write(0)
			return
		}
		w.each("[]", len(f.values), write)
	})
}

// fixed writes a number of fixed size, which may be a fraction.
func (w *writer) fixed(n uint64, fraction float64) {
	const low, high = 1e-6, 1e12
	if size := math.Abs(fraction); size > low && size < high {
		w.number(fraction)
		return
	}
	w.out = strconv.AppendInt(w.out, int64(n), 10)
}
