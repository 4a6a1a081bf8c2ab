package bank

import (
	"errors"
	"iter"
	"math/rand/v2"
)

// filter is a Bloom filter of the forgotten clients that send no since. Such a client is
// new if it is not in the filter. The filter can err only towards refusing a new client,
// so no request is executed twice.
//
// All bits of a client are in one page, so that forgetting it changes one page of a
// checkpoint. Pages are allocated on first use.
type filter struct {
	// from is the index of the entry that created the filter. The since of a session from
	// before the bounds is an estimate below it, so all sessions below it are added.
	from  uint64
	pages []*[filterPageBytes]byte // nil: there is no filter
}

const (
	// MaxFilterPages makes a filter of 16 MiB. With n clients in it, a new one is refused with
	// a probability of about (1 - e^(-16n/2^27))^16: below 1e-14 at one million, 2e-7 at four
	// million, 0.3 % at ten and 21 % at twenty.
	MaxFilterPages  = 8192
	filterPageBytes = 2048
	filterHashes    = 16
)

// locate returns the page of a client and its bits there, as offsets and masks. The
// sequence of PCG is part of the stored format.
func (f *filter) locate(client uint64) (page int, bits iter.Seq2[uint64, byte]) {
	hash := rand.NewPCG(client, client)
	return int(hash.Uint64() % uint64(len(f.pages))), func(yield func(uint64, byte) bool) {
		for range filterHashes {
			if bit := hash.Uint64() >> 32; !yield(bit/8%filterPageBytes, 1<<(bit%8)) {
				return
			}
		}
	}
}

func (f *filter) contains(client uint64) bool {
	page, bits := f.locate(client)
	for at, mask := range bits {
		if f.pages[page] == nil || f.pages[page][at]&mask == 0 {
			return false
		}
	}
	return true
}

// CanFilter reports whether a KindBounds entry can create the filter: there is none, and no
// client was forgotten, which it would lack.
func (s *State) CanFilter() bool { return s.clients.filter.pages == nil && s.clients.forgotten == 0 }

// addToFilter records a session that is being forgotten.
func (s *State) addToFilter(ses *session) {
	f := &s.clients.filter
	if ses.since >= f.from {
		return
	}
	page, bits := f.locate(ses.client)
	if c := s.snapshot; c != nil && len(c.done) > s.filterPage() { // else it began before the filter
		s.before(s.filterPage() + page)
	}
	if f.pages[page] == nil {
		f.pages[page] = new([filterPageBytes]byte)
	}
	for at, mask := range bits {
		f.pages[page][at] |= mask
	}
}

func newFilter(from uint64, pages uint32) filter {
	return filter{from: from, pages: make([]*[filterPageBytes]byte, pages)}
}

func (f *filter) appendHead(b []byte) []byte {
	return order.AppendUint32(order.AppendUint64(b, f.from), uint32(len(f.pages)))
}

func (f *filter) readHead(r *reader) {
	from, pages := r.u64(), r.u32()
	if pages >= 1 && pages <= MaxFilterPages {
		*f = newFilter(from, pages)
	} else if r.err == nil {
		r.err = errors.New("checkpoint has a filter of an impossible size")
	}
}

func (f *filter) appendPage(b []byte, page int) []byte {
	if f.pages[page] == nil {
		return append(b, 0)
	}
	return append(append(b, 1), f.pages[page][:]...)
}

func (f *filter) readPages(r *reader) {
	for i := range f.pages {
		if r.u8() == 1 {
			f.pages[i] = new([filterPageBytes]byte)
			copy(f.pages[i][:], r.take(filterPageBytes))
		}
	}
}
