package eval

import (
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestActionsAreCompiledAtTheirFirstUse(t *testing.T) {
	_, s := steps(t)
	before := s.program.compiler.size
	require.True(t, s.IsDivided("Change"))
	first, err := s.Find("Open")
	require.NoError(t, err)
	after := s.program.compiler.size
	require.Greater(t, after, before)

	second, err := s.Find("Open")
	require.NoError(t, err)
	require.Same(t, first, second)
	require.Equal(t, after, s.program.compiler.size)
}

func TestJudgesRunWhileActionsAreCompiled(t *testing.T) {
	_, s := steps(t)
	names := s.Names()
	holds, errs := make([]bool, len(names)), make([]error, len(names))
	var all sync.WaitGroup
	for i, name := range names {
		judge := s.Judge(Host{})
		all.Go(func() {
			var step *Step
			if step, errs[i] = s.Find(name); errs[i] == nil {
				holds[i] = judge.Holds(step, state(0, 0, nil), state(0, 0, nil, "a"))
			}
		})
	}
	all.Wait()
	for i, name := range names {
		require.NoError(t, errs[i], name)
		require.Equal(t, name == "Open" || name == "Next", holds[i], name)
	}
}

func TestAFailedCompilationEndsAllLaterOnes(t *testing.T) {
	_, s := steps(t)
	s.program.compiler.size = maxSize
	_, err := s.Find("Open")
	require.ErrorContains(t, err, "the specification expands to more than")

	s.program.compiler.size = 0
	_, later := s.Find("Close")
	require.ErrorIs(t, later, err)
}
