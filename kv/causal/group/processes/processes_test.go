package processes

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/faultrun/faultruntest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { faultruntest.Main(m) }

func TestSessionsAreCausallyConsistent(t *testing.T) {
	require.Positive(t, faultruntest.Holds(t, config, 2*time.Second).Figures["operations"])
}

// alter registers a program whose nodes change their answers.
func alter(name string, change func(machine.NodeID, *answer)) string {
	return faultruntest.Inject(name, start, func(id machine.NodeID, request string, ask func(string) (string, error)) (string, error) {
		text, err := ask(request)
		var a answer
		if err != nil || json.Unmarshal([]byte(text), &a) != nil {
			return text, err
		}
		change(id, &a)
		b, err := json.Marshal(a)
		return string(b), err
	})
}

// These bugs show under any faults.
var (
	forgetful = alter("reads find nothing", func(_ machine.NodeID, a *answer) { a.Values = nil })
	divided   = alter("each node has a value of its own", func(id machine.NodeID, a *answer) {
		a.Values = append([]string{string(rune('a' + id))}, a.Values...)
	})
)

func TestPlantedBugsAreFound(t *testing.T) {
	sample.Deep(t)
	faultruntest.Finds(t, config, sample.Seed(t),
		faultruntest.Bug{Program: forgetful, Time: time.Second, Violation: "not causally consistent: WriteCOInitRead"},
		faultruntest.Bug{Program: divided, Time: time.Millisecond, Timeout: 300 * time.Millisecond, Violation: "was killed"})
}
