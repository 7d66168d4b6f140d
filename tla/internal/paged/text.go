package paged

// Text is a sequence of byte strings that are read in order. Each takes one byte
// more than its length for each 7 bits of that length.
type Text struct {
	words *Array
	size  uint64 // in bytes
}

// NewText returns an empty text.
func (p *Pool) NewText() *Text { return &Text{words: p.NewArray()} }

// Append adds a string.
func (t *Text) Append(b []byte) {
	word := t.words.At(t.size / 8)
	put := func(c byte) {
		word |= uint64(c) << (t.size % 8 * 8)
		if t.size++; t.size%8 == 0 {
			t.words.Set(t.size/8-1, word)
			word = 0
		}
	}
	n := len(b)
	for ; n >= 0x80; n >>= 7 {
		put(byte(n) | 0x80)
	}
	put(byte(n))
	for _, c := range b {
		put(c)
	}
	t.words.Set(t.size/8, word)
}

// Read appends the string at an offset to b, and returns the offset of the next
// string. The first has offset 0.
func (t *Text) Read(b []byte, offset uint64) (_ []byte, next uint64) {
	word := t.words.At(offset / 8)
	get := func() byte {
		c := byte(word >> (offset % 8 * 8))
		if offset++; offset%8 == 0 {
			word = t.words.At(offset / 8)
		}
		return c
	}
	n := 0
	for shift, more := 0, true; more; shift += 7 {
		c := get()
		n, more = n|int(c&0x7f)<<shift, c >= 0x80
	}
	for range n {
		b = append(b, get())
	}
	return b, offset
}
