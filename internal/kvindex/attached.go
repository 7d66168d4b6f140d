package kvindex

import "iter"

// Attached holds the keys of all leases. The zero value is empty.
type Attached struct{ tree Tree[attachment] }

type attachment Key

func (a attachment) Key() Key       { return Key(a) }
func (attachment) Summary() Summary { return nothing }

// Attach adds a key to a lease.
func (a *Attached) Attach(lease uint64, key string) { a.tree.Set(attachment{lease, key}) }

// Detach removes a key from a lease.
func (a *Attached) Detach(lease uint64, key string) { a.tree.Delete(Key{lease, key}) }

// Freeze is [Tree.Freeze].
func (a *Attached) Freeze() Attached { return Attached{a.tree.Freeze()} }

// LeaseKeys yields the sorted keys of a lease. The caller may detach them.
func (a *Attached) LeaseKeys(lease uint64) iter.Seq[string] {
	return func(yield func(string) bool) {
		rest := Range{Key{Lease: lease}, Key{Lease: lease + 1}}
		for {
			next, found := a.tree.First(rest, Any)
			if !found || !yield(next.Text) {
				return
			}
			rest.From.Text = next.Text + "\x00"
		}
	}
}
