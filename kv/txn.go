package kv

import "slices"

// Txn is a conditional transaction. If all conditions hold, it executes Then;
// otherwise it executes Else. All its writes share one revision. An operation
// sees the writes of earlier operations; conditions do not.
//
// When a store runs a function as a transaction, it passes the function a Txn,
// called a running transaction. The function must not set If, Then or Else. It
// reads and writes through the Txn's methods, [Map.In] or [Ref].
type Txn struct {
	If         []Condition
	Then, Else []Op

	running *running
}

// MaxOps is the maximum length of each of If, Then and Else. It also limits the
// total number of conditions and operations in nested transactions.
const MaxOps = 1 << 16

// MaxDepth is the maximum nesting depth of transactions.
const MaxDepth = 128

// MaxAnswer is the maximum size of the pairs that a transaction returns, in
// bytes. The limit exists because every node computes the response and keeps it
// until the client has received it.
const MaxAnswer = 32 << 20

// Target is the field of a [Pair] that a condition tests.
type Target byte

// The targets.
const (
	// Version is Pair.Version, or 0 for a missing key.
	Version Target = iota + 1
	// CreateRevision is Pair.CreateRevision, or 0 for a missing key.
	CreateRevision
	// ModRevision is Pair.ModRevision, or 0 for a missing key.
	ModRevision
	// Value is Pair.Value. A condition on it always fails for a missing key.
	Value
	// Lease is Pair.Lease, or 0 for a missing key.
	Lease
)

// Relation is the comparison operator of a condition.
type Relation byte

// The relations.
const (
	Equal Relation = iota + 1
	Greater
	Less
	NotEqual
)

// Condition tests a key, or every key of a span. A span that contains no keys
// is treated as one missing key.
type Condition struct {
	Span
	Target   Target
	Relation Relation
	// Number is the operand of the comparison. If Target is Value, Text is the
	// operand instead.
	Number uint64
	Text   string
}

// Missing returns the condition that a key does not exist.
func Missing(key string) Condition {
	return Condition{Span: Span{Key: key}, Target: Version, Relation: Equal}
}

// Unchanged returns the condition that a key's ModRevision equals revision.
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

// Op is one operation of a transaction. Build it with [Get], [Put], [Delete] or
// [Nested]. Fields that do not apply to its kind must be zero.
type Op struct {
	Kind Kind
	// Span is the range to read or delete. A put uses only Span.Key.
	Span
	// Value is the value to put, and Lease is the lease to attach the key to, or
	// 0. The lease must exist.
	Value string
	Lease uint64
	// Keep makes a put preserve the current value or lease. The key must exist.
	Keep Keep
	// Revision is the revision to read at, or 0 for the latest.
	Revision uint64
	// Limit is the maximum number of pairs to return, or 0 for no limit.
	Limit uint64
	// Without makes a read omit either the values or the whole pairs. If the pairs
	// are omitted, the read returns only the count.
	Without Without
	// Previous makes a put or delete return the previous pairs.
	Previous bool
	// Txn is the nested transaction.
	Txn *Txn
}

// Keep selects the fields that a put preserves.
type Keep byte

// The values of Op.Keep.
const (
	KeepNothing Keep = iota
	KeepValue
	KeepLease
	KeepBoth
)

// Without selects the data that a read omits.
type Without byte

// The values of Op.Without.
const (
	WithoutNothing Without = iota
	WithoutValues
	WithoutPairs
)

// Get returns an operation that reads the keys of a span.
func Get(s Span) Op { return Op{Kind: KindGet, Span: s} }

// Put returns an operation that sets a key.
func Put(key, value string) Op { return Op{Kind: KindPut, Span: Span{Key: key}, Value: value} }

// Delete returns an operation that deletes the keys of a span.
func Delete(s Span) Op { return Op{Kind: KindDelete, Span: s} }

// Nested returns an operation that runs t inside another transaction. The
// conditions of t do not see the outer transaction's writes. The operation's
// [Result] has Count 1 if the conditions hold, and 0 otherwise. The results of
// the operations that t executed follow that Result.
func Nested(t Txn) Op { return Op{Kind: KindTxn, Txn: &t} }

// ReadOnly reports whether neither branch of the transaction writes.
func (t *Txn) ReadOnly() bool {
	writes := func(o Op) bool { return o.Kind != KindGet && (o.Txn == nil || !o.Txn.ReadOnly()) }
	return !slices.ContainsFunc(t.Then, writes) && !slices.ContainsFunc(t.Else, writes)
}
