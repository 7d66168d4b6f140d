//go:build proof

package generated

import "github.com/tenet-go/tenet/internal/proof"

type counted struct {
	count, limit int
	next         *counted
}

func resetNext(c *counted) { c.next.count = 0 }

//proof:contract resetNext
func resetsNext(c *counted) {
	proof.ModifiesFields(&new(counted).count)
	proof.Assert("there is a next one", c != nil && c.next != nil)
	resetNext(c)
}

//proof:theorem
func otherFieldsStay(c, other *counted) {
	if c != nil && c.next != nil && other != nil {
		other.limit = 1
		resetNext(c)
		proof.Assert("the limit stays", other.limit == 1)
	}
}

// fails: the field of another object stays (refuted)
// false for: other := &counted{}; fieldChangesAnywhere(&counted{next: other}, other)
//
//proof:theorem
func fieldChangesAnywhere(c, other *counted) {
	if c != nil && c.next != nil && other != nil && other != c {
		other.count = 1
		resetNext(c)
		proof.Assert("the field of another object stays", other.count == 1)
	}
}

func resetLimit(c *counted) { c.limit = 0 }

// fails: Modifies of listsAnotherField lists
//
//proof:contract resetLimit
func listsAnotherField(c *counted) {
	proof.ModifiesFields(&new(counted).count)
	proof.Assert("there is one", c != nil)
	resetLimit(c)
}
