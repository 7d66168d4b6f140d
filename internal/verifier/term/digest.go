package term

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
)

// Digest identifies a term across runs. It does not depend on the order in
// which terms were made.
type Digest [16]byte

// Digest returns a hash of the term's structure and of its functions' names.
func (t *Term) Digest() Digest {
	if t.digest != (Digest{}) {
		return t.digest
	}
	parts := make([]string, len(t.Args))
	for i, a := range t.Args {
		d := a.Digest()
		if parts[i] = string(d[:]); t.Op == OpSum {
			parts[i] += t.Coefs[i].String()
		}
	}
	if t.Op == OpSum || t.Op == OpAnd {
		slices.Sort(parts)
	}
	text := fmt.Appendln(nil, t.Op, t.Level, t.Num, t.Bool)
	if t.Func != nil {
		text = fmt.Appendln(text, t.Func.Name, t.Range)
	}
	for _, part := range parts {
		text = append(binary.AppendUvarint(text, uint64(len(part))), part...)
	}
	sum := sha256.Sum256(text)
	t.digest = Digest(sum[:])
	return t.digest
}
