package runner

import (
	"reflect"
	"testing"

	"paxbank/client/record"
)

// A field that parts.go forgets compiles, and would be nil only when some rare path needs it.
func TestEveryPartIsConnected(t *testing.T) {
	_, r := bank(t, Options{})
	ownPackage := reflect.TypeFor[Runner]().PkgPath()
	laterSet := map[string]bool{"midflightPhase.latestSend": true, "exitListener.loss": true}

	seen := map[reflect.Type]bool{}
	var visit func(part reflect.Value)
	visit = func(part reflect.Value) {
		seen[part.Type()] = true
		for field, value := range part.Fields() {
			isPart := field.Type.Kind() == reflect.Pointer && field.Type.Elem().PkgPath() == ownPackage
			switch name := part.Type().Name() + "." + field.Name; {
			case !isPart || laterSet[name]:
			case value.IsNil():
				t.Errorf("%s is nil", name)
			case !seen[field.Type.Elem()]:
				visit(value.Elem())
			}
		}
	}
	visit(reflect.ValueOf(r.newSetRun(&record.Set{})).Elem())
}
