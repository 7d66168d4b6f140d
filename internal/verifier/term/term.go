// Package term builds formulas of first-order logic with integers and
// uninterpreted functions. Terms are simplified and interned, so equal pointers
// mean equal terms. The table is global: the package is for one goroutine.
package term

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"math/big"
	"strings"
)

// Op is the kind of a term.
type Op uint8

// The kinds. The others are written with these: false is Not(And()).
const (
	OpSum    Op = iota // Num plus the sum of Coefs[i] * Args[i]
	OpVar              // the bound variable of Level, an integer
	OpApply            // Func(Args...)
	OpMul              // Args[0] * Args[1]
	OpDiv              // Args[0] / Num, rounded down
	OpIte              // if Args[0] then Args[1] else Args[2]
	OpZero             // Args[0] = 0
	OpAtMost           // Args[0] <= 0
	OpNot
	OpAnd
	OpForall // binds the variable of Level in Args[0]
)

// Term is an integer or a formula. It is immutable.
type Term struct {
	ID    int
	Op    Op
	Args  []*Term
	Coefs []*big.Int
	Num   *big.Int
	Func  *Func
	Level int

	Bool       bool
	Range      Range  // of an integer
	Free       uint64 // the levels of its free variables
	Quantified bool   // it has a quantifier
	Newest     int    // the highest Func.Serial in it

	digest Digest // computed on demand
}

// Range is an interval with both ends. A nil end is unbounded.
type Range struct{ Lo, Hi *big.Int }

// Func is an uninterpreted function from integers.
type Func struct {
	Name   string
	Serial int
	Bool   bool
	Range  Range
	// Blockwise says that a result is at most the BlockEnd of the first argument, or
	// Range.Hi if that is higher.
	Blockwise bool
	// Skolem says that the function names the witness of a quantifier.
	Skolem bool
	// Axiom, if set, returns a fact about an application.
	Axiom func(application *Term) *Term
}

// The truth values.
var (
	True  = &Term{ID: 0, Op: OpAnd, Bool: true}
	False = &Term{ID: 1, Op: OpNot, Bool: true, Args: []*Term{True}}
)

type table struct {
	terms  map[string]*Term
	funcs  map[string]*Func
	texts  map[int64]string
	named  map[string]int // how many functions Fresh has made of each name
	serial int
	depth  int

	key  []byte             // a buffer for intern
	ints map[int64]*Term    // the results of Int
	sums map[addition]*Term // the results of Add and Sub
}

var all table

func init() { Reset() }

// Reset forgets all terms, so that a problem does not depend on earlier ones.
func Reset() {
	all = table{terms: map[string]*Term{}, funcs: map[string]*Func{}, texts: map[int64]string{0: ""}, named: map[string]int{}}
	all.ints = map[int64]*Term{}
	all.sums = map[addition]*Term{}
}

// Serial returns the serial number of the newest function that Fresh has made.
func Serial() int { return all.serial }

// Fresh returns a new function like f.
func Fresh(f Func) *Func {
	all.serial++
	all.named[f.Name]++
	f.Name, f.Serial = fmt.Sprintf("%s!%d", f.Name, all.named[f.Name]), all.serial
	return &f
}

// Declare returns the function with the name of f, which is f at the first call.
func Declare(f Func) *Func {
	if all.funcs[f.Name] == nil {
		all.funcs[f.Name] = &f
	}
	return all.funcs[f.Name]
}

// Apply returns f(args...).
func (f *Func) Apply(args ...*Term) *Term {
	t := Term{Op: OpApply, Func: f, Args: args, Bool: f.Bool, Range: f.Range, Newest: f.Serial}
	switch {
	case !f.Blockwise:
	case args[0].Range.Hi == nil:
		t.Range.Hi = nil
	case f.Range.Hi == nil || f.Range.Hi.Cmp(args[0].Range.Hi) < 0:
		t.Range.Hi = BlockEnd(args[0].Range.Hi)
	}
	return intern(t)
}

// BlockEnd returns the last number in n's aligned block of 2^64 numbers.
func BlockEnd(n *big.Int) *big.Int { return new(big.Int).Or(n, new(big.Int).SetUint64(1<<64-1)) }

// String returns the number that stands for a string. That of "" is 0. The
// others are hashes, so that a formula does not depend on unrelated strings.
func String(s string) *Term {
	if s == "" {
		return Int(0)
	}
	for n := 1<<30 | int64(crc32.ChecksumIEEE([]byte(s))>>2); ; n++ {
		if other, taken := all.texts[n]; !taken || other == s {
			all.texts[n] = s
			return Int(n)
		}
	}
}

// Text is the inverse of String.
func Text(n *big.Int) (string, bool) {
	text, known := all.texts[n.Int64()]
	return text, known && n.IsInt64()
}

// intern returns the one term that is like t. Most calls find a known term, and
// allocate nothing.
func intern(t Term) *Term {
	key := all.key[:0]
	key = append(key, byte(t.Op), byte(t.Level))
	key = binary.AppendUvarint(key, uint64(len(t.Args)))
	for _, a := range t.Args {
		key = binary.AppendUvarint(key, uint64(a.ID))
	}
	key = binary.AppendUvarint(key, uint64(len(t.Coefs)))
	for _, c := range t.Coefs {
		key = appendNumber(key, c)
	}
	if t.Num != nil {
		key = appendNumber(key, t.Num)
	}
	if t.Func != nil {
		key = append(key, t.Func.Name...)
	}
	all.key = key
	if known := all.terms[string(key)]; known != nil {
		return known
	}
	return insert(string(key), t)
}

// appendNumber appends the sign and the number of words of n, and then the words.
func appendNumber(key []byte, n *big.Int) []byte {
	words := n.Bits()
	key = binary.AppendVarint(key, int64(n.Sign()*len(words)))
	for _, w := range words {
		key = binary.AppendUvarint(key, uint64(w))
	}
	return key
}

// insert completes a new term, and adds it to the table.
func insert(key string, t Term) *Term {
	if t.Op == OpSum {
		t.Range = t.rangeOfSum()
	}
	for _, a := range t.Args {
		t.Free |= a.Free
		t.Quantified = t.Quantified || a.Quantified
		t.Newest = max(t.Newest, a.Newest)
	}
	if t.Op == OpForall {
		t.Free &^= 1 << t.Level
		t.Quantified = true
	}
	t.ID = len(all.terms) + 2
	all.terms[key] = &t
	return &t
}

// Walk calls visit once for each distinct subterm. It skips the parts of those
// for which visit returns false.
func (t *Term) Walk(visit func(*Term) bool) {
	seen := map[*Term]bool{}
	var walk func(*Term)
	walk = func(t *Term) {
		if seen[t] {
			return
		}
		seen[t] = true
		if visit(t) {
			for _, a := range t.Args {
				walk(a)
			}
		}
	}
	walk(t)
}

// String returns the top levels of the term, for messages.
func (t *Term) String() string { return t.text(6) }

func (t *Term) text(depth int) string {
	if depth == 0 && len(t.Args) > 0 {
		return "..."
	}
	var parts []string
	for _, a := range t.Args {
		parts = append(parts, a.text(depth-1))
	}
	switch t.Op {
	case OpSum:
		for i, c := range t.Coefs {
			parts[i] = fmt.Sprintf("%v*%s", c, parts[i])
		}
		return strings.Join(append(parts, t.Num.String()), " + ")
	case OpVar:
		return fmt.Sprint("v", t.Level)
	case OpApply:
		return t.Func.Name + "(" + strings.Join(parts, ", ") + ")"
	default:
		names := [...]string{OpMul: "mul", OpDiv: "div", OpIte: "ite", OpZero: "zero", OpAtMost: "atMost0", OpNot: "not", OpAnd: "and", OpForall: "forall"}
		return names[t.Op] + "(" + strings.Join(parts, ", ") + ")"
	}
}
