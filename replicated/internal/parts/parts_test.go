package parts_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/internal/parts"
	"github.com/tenet-go/tenet/rsm"
)

type (
	// machine lends its methods to the other types.
	machine struct{ rsm.StateMachine }
	service struct {
		machine
		name string
	}
	plain  struct{ fourth *service }
	holder struct {
		machine
		first, second *service
		nested        struct{ third *service }
		plain         *plain
		byName        map[string]*service
	}
)

func TestFind(t *testing.T) {
	a, b := &service{name: "a"}, &service{name: "b"}
	nested := &holder{}
	nested.nested.third = a
	cycle := &machine{}
	cycle.StateMachine = cycle

	for name, c := range map[string]struct {
		app  rsm.StateMachine
		want []*service
	}{
		"nil":                 {},
		"itself":              {a, []*service{a}},
		"two fields":          {&holder{first: a, second: b}, []*service{a, b}},
		"nil fields":          {&holder{}, nil},
		"a nested struct":     {nested, []*service{a}},
		"a plain pointer":     {&holder{plain: &plain{a}}, []*service{a}},
		"a wrapper":           {&machine{&holder{second: b}}, []*service{b}},
		"a wrapper by value":  {machine{holder{second: b}}, []*service{b}},
		"a map is not read":   {&holder{byName: map[string]*service{"a": a}}, nil},
		"a cycle of pointers": {cycle, nil},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.want, parts.Find[*service](c.app))
		})
	}
}
