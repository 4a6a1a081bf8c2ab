package freelist

import "testing"

func TestReusesOnceAndZeroed(t *testing.T) {
	var l List[int]
	p := l.Get()
	*p = 7
	l.Put(p)
	if first, second := l.Get(), l.Get(); first != p || *first != 0 || second == p {
		t.Errorf("got %p with %d and %p after putting %p", first, *first, second, p)
	}
}

func TestIsBounded(t *testing.T) {
	var l List[int]
	for range 2 * maxFree {
		l.Put(new(int))
	}
	if len(l.free) != maxFree {
		t.Errorf("%d objects are kept", len(l.free))
	}
}

func TestRetiredObjectStaysUntilRecycle(t *testing.T) {
	var l List[int]
	p := l.Get()
	*p = 7
	l.Retire(p)
	if l.Get() == p || *p != 7 {
		t.Fatal("a retired object was reused before Recycle")
	}
	l.Recycle()
	l.Recycle()
	if l.Get() != p || *p != 0 || l.Get() == p {
		t.Fatal("want the recycled object once, with the zero value")
	}
}
