package assumed

import "slices"

// The events that the client and the databases of a coordinator report. They do not
// come from the code that is checked, so they are the truth that it is compared with.
type (
	// Enlisted has the branches of a transaction, and the resource of each.
	Enlisted struct {
		Txn                 string
		Branches, Resources []string
	}
	// Unchanged means that a resource has reported a branch as one without changes.
	Unchanged struct{ Branch string }
	// Preparing precedes a call of Prepare.
	Preparing struct{ Branch string }
	// Prepared follows a call of Prepare that has succeeded.
	Prepared struct{ Branch string }
	// Committed follows a call of Commit that has succeeded.
	Committed struct{ Branch string }
	// Lost follows a call of Commit that has returned ErrBranchLost.
	Lost struct{ Branch string }
	// Scanned has the branches that a resource lists at this moment.
	Scanned struct{ Branches []string }
)

// branch is a branch as its database knows it.
type branch struct {
	txn                                  *transaction
	resource                             string
	isUnchanged, isPrepared, isCommitted bool
	// listed is the time of the last scan that has listed it, by Run.events.
	listed uint64
}

func (c *coordinator) atDatabase(event any) {
	branches := c.run.branches
	switch e := event.(type) {
	case Enlisted:
		t := &transaction{id: e.Txn}
		for i, id := range e.Branches {
			branches[id] = &branch{txn: t, resource: e.Resources[i]}
			t.branches = append(t.branches, branches[id])
		}
		c.run.transactions[e.Txn] = t
	case Unchanged:
		branches[e.Branch].isUnchanged = true
	case Preparing:
		b := branches[e.Branch]
		b.txn.asked = append(b.txn.asked, b)
	case Prepared:
		branches[e.Branch].isPrepared = true
	case Committed:
		c.scope(NoLostBranch, true)
		branches[e.Branch].isCommitted = true
	case Lost:
		// The coordinator reports the loss, and then goes on as after a commit.
		c.scope(NoLostBranch, false)
		branches[e.Branch].txn.isOutside = true
	case Scanned:
		c.scanned(e.Branches)
	}
}

func (c *coordinator) scanned(listed []string) {
	for _, id := range listed {
		b := c.run.branches[id]
		if b == nil || b.txn.isOutside { // a database also has the branches of other applications
			continue
		}
		b.listed = c.run.events
		c.require(FinalCommits, !b.isCommitted, "a scan lists %s after its commit has succeeded", id)
	}
}

// count returns how many branches have a property.
func count(branches []*branch, has func(*branch) bool) (n int) {
	for _, b := range branches {
		if has(b) {
			n++
		}
	}
	return n
}

func isPrepared(b *branch) bool  { return b.isPrepared }
func isCommitted(b *branch) bool { return b.isCommitted }
func isUnchanged(b *branch) bool { return b.isUnchanged }

func resourcesOf(branches []*branch) (names []string) {
	for _, b := range branches {
		names = append(names, b.resource)
	}
	return names
}

func sorted(names []string) []string { return slices.Sorted(slices.Values(names)) }
