//go:build proof

package generated

import "github.com/tenet-go/tenet/internal/proof"

var limit = 3

type admin struct{}

// Admin lets other packages call Raise.
func Admin() admin { return admin{} }

func (admin) Raise() { limit = 4 }

// fails: the package variable limit, whose value is not known
// false for: Admin().Raise(); hiddenSetter()
//
//proof:theorem
func hiddenSetter() { proof.Assert("the limit never changes", limit == 3) }

var quota = 3

// Setting has a method that no code here instantiates.
type Setting[T any] struct{}

func (Setting[T]) Setter() func() { return func() { quota = 4 } }

// fails: the package variable quota, whose value is not known
// false for: Setting[int]{}.Setter()(); genericSetter()
//
//proof:theorem
func genericSetter() { proof.Assert("the quota never changes", quota == 3) }

// Budget can be assigned by any package.
var Budget = 3

// fails: the package variable Budget, whose value is not known
// false for: Budget = 4; exportedVariable()
//
//proof:theorem
func exportedVariable() { proof.Assert("the budget never changes", Budget == 3) }

type lateReader struct{}

func (lateReader) read() int { return late }

//go:noinline
func three() int { return 3 }

var (
	early = interface{ read() int }(lateReader{}).read()
	late  = three()
)

// fails: reads late before that is initialized
// false for: hiddenDependency()
//
//proof:theorem
func hiddenDependency() { proof.Assert("late is initialized first", early == 3) }

var (
	sum  = term + 1
	term = three()
)

//proof:theorem
func visibleDependency() { proof.Assert("term is initialized first", sum == 4) }
