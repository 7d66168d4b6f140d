package replicated_test

import (
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/tenet-go/tenet/replicated"
)

// pollState is all that a poll replicates.
type pollState struct {
	Votes map[string]int
	Last  string
}

type poll struct{ replicated.Value[pollState] }

func (p *poll) Apply(_ uint64, choice string) string {
	p.State.Votes[choice]++ // Start has made the map
	p.State.Last = choice
	return fmt.Sprint(p.State.Votes[choice])
}

// A node calls these methods. The example calls them itself, to show what they do.
func ExampleValue() {
	var p poll
	if err := p.Restore(strings.NewReader(`{"Votes":{"tea":2}}`)); err != nil {
		log.Panic(err)
	}
	p.Apply(1, "coffee")
	if _, err := p.Snapshot().WriteTo(os.Stdout); err != nil {
		log.Panic(err)
	}
	fmt.Println()

	// In the build that wrote this snapshot, Votes had another name.
	err := p.Restore(strings.NewReader(`{"Counts":{"tea":2}}`))
	cause, _, _ := strings.Cut(err.Error(), ", which")
	fmt.Println(cause)
	// Output:
	// {"Last":"coffee","Votes":{"coffee":1,"tea":2}}
	// replicated: cannot decode the state: State: the snapshot has data in the field "Counts"
}

// An earlier build stored each vote. This one stores their numbers.
func ExampleFromValue() {
	type formerState struct{ Ballots []string }

	p := new(poll)
	p.Former = []replicated.Decoder[pollState]{
		replicated.FromValue(func(old formerState) pollState {
			state := pollState{Votes: map[string]int{}}
			for _, choice := range old.Ballots {
				state.Votes[choice]++
				state.Last = choice
			}
			return state
		}),
	}

	if err := p.Restore(strings.NewReader(`{"Ballots":["tea","coffee","tea"]}`)); err != nil {
		log.Panic(err)
	}
	fmt.Println(p.State.Votes, p.State.Last)
	// Output: map[coffee:1 tea:2] tea
}
