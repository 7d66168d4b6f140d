//go:build extended

package explorer

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/selftest/register"
)

// Package picture tests the server.

func newTour() *Tour {
	return NewTour("A crash", register.System(register.Config{Backups: 1, Writes: 1, Crashes: 1}))
}

func TestGuidesLeadFromChapterToChapter(t *testing.T) {
	tour := newTour()
	tour.Do(explore.Crash, 1)
	tour.Chapter("crash", "It is down.")
	tour.Do(explore.Recover, 1)
	tour.Chapter("restart", "It is back.")
	require.NoError(t, tour.Err())

	story, links := guides([]*Tour{tour}, tour.path[:1])
	assert.Equal(t, "It is down.", story)
	require.Len(t, links, 1)
	assert.Equal(t, "A crash, 2 of 2:", links[0].Action)
	assert.Equal(t, link(tour.path), links[0].Link)

	story, links = guides([]*Tour{tour}, []string{"another event"})
	assert.Empty(t, story)
	assert.Empty(t, links)
}

func TestATourThatIsNotTrueFails(t *testing.T) {
	for want, play := range map[string]func(*Tour){
		"recover at node 1 is not enabled": func(tour *Tour) { tour.Do(explore.Recover, 1) },
		"it is not true that pigs fly":     func(tour *Tour) { tour.Require("pigs fly", false) },
		"leads to the condition":           func(tour *Tour) { tour.SettleUntil(func() bool { return false }, 1) },
	} {
		tour := newTour()
		play(tour)
		assert.ErrorContains(t, tour.Err(), want)
	}
}
