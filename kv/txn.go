package kv

import "slices"

// Txn is a transaction: if all conditions hold, the operations of Then are
// carried out, otherwise those of Else. All changes have one revision. Operations
// see the changes of those before them; conditions see none.
//
// A store that runs a function as a transaction gives it a Txn that is running.
// The function leaves the fields alone. It reads and writes by the methods, or by
// [Map.In] and [Ref].
type Txn struct {
	If         []Condition
	Then, Else []Op

	running *running
}

// MaxOps is how many conditions a transaction has at most, and how many operations
// in Then and in Else. Its nested transactions together have at most as many
// conditions and operations.
const MaxOps = 1 << 16

// MaxDepth is how deep transactions may be nested.
const MaxDepth = 128

// MaxAnswer is how many bytes of pairs a transaction returns at most. Every node
// computes the answer, and keeps it until the client has it.
const MaxAnswer = 32 << 20

// Target is what a condition is about.
type Target byte

// The targets.
const (
	// Version is Pair.Version, 0 for a key that is not there.
	Version Target = iota + 1
	// CreateRevision is Pair.CreateRevision, 0 for a key that is not there.
	CreateRevision
	// ModRevision is Pair.ModRevision, 0 for a key that is not there.
	ModRevision
	// Value is Pair.Value. No condition on it holds for a key that is not there.
	Value
	// Lease is Pair.Lease, 0 for a key that is not there.
	Lease
)

// Relation is how the target must compare with what a condition names.
type Relation byte

// The relations.
const (
	Equal Relation = iota + 1
	Greater
	Less
	NotEqual
)

// Condition is a condition on a key, or on each key of a span. On a span without
// keys it is one on a key that is not there.
type Condition struct {
	Span
	Target   Target
	Relation Relation
	// Number is what the target is compared with, or Text if the target is Value.
	Number uint64
	Text   string
}

// Missing is the condition that a key is not there.
func Missing(key string) Condition {
	return Condition{Span: Span{Key: key}, Target: Version, Relation: Equal}
}

// Unchanged is the condition that a revision was the last to change a key: the
// ModRevision of a Pair that was read.
func Unchanged(key string, revision uint64) Condition {
	return Condition{Span: Span{Key: key}, Target: ModRevision, Relation: Equal, Number: revision}
}

// Kind is the kind of an operation.
type Kind byte

// The kinds of operations.
const (
	KindGet Kind = iota + 1
	KindPut
	KindDelete
	KindTxn
)

// Op is one operation of a transaction. The functions Get, Put, Delete and
// Nested make one. Fields that are not for its kind are zero.
type Op struct {
	Kind Kind
	// Span is what is read or deleted. A put has the one key Span.Key.
	Span
	// Value and Lease are what is put. A Lease other than 0 must exist.
	Value string
	Lease uint64
	// Keep has a put leave the value or the lease as they are. The key must be there.
	Keep Keep
	// Revision is that whose state is read, 0 for the present one.
	Revision uint64
	// Limit is how many pairs a read returns at most, 0 for all.
	Limit uint64
	// Without leaves out values, or pairs: then a read only counts.
	Without Without
	// Previous asks a put or delete for the pairs that it has replaced or deleted.
	Previous bool
	// Txn is the transaction that is nested.
	Txn *Txn
}

// Keep says what a put leaves as it is.
type Keep byte

// What a put can leave as it is.
const (
	KeepNothing Keep = iota
	KeepValue
	KeepLease
	KeepBoth
)

// Without says what a read leaves out.
type Without byte

// What a read can leave out.
const (
	WithoutNothing Without = iota
	WithoutValues
	WithoutPairs
)

// Get reads the keys of a span.
func Get(s Span) Op { return Op{Kind: KindGet, Span: s} }

// Put sets a key.
func Put(key, value string) Op { return Op{Kind: KindPut, Span: Span{Key: key}, Value: value} }

// Delete deletes the keys of a span.
func Delete(s Span) Op { return Op{Kind: KindDelete, Span: s} }

// Nested is a transaction within another one. Its conditions, too, see no change
// of the outer one. Its Result has Count 1 if they hold and 0 if not, and is
// followed by the results of the operations that it has carried out.
func Nested(t Txn) Op { return Op{Kind: KindTxn, Txn: &t} }

// ReadOnly reports whether a transaction only reads, whichever conditions hold.
func (t *Txn) ReadOnly() bool {
	writes := func(o Op) bool { return o.Kind != KindGet && (o.Txn == nil || !o.Txn.ReadOnly()) }
	return !slices.ContainsFunc(t.Then, writes) && !slices.ContainsFunc(t.Else, writes)
}
