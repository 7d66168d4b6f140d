package detector_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/machine"
)

func drawNews(t *rapid.T) []detector.News {
	node := rapid.Map(rapid.Uint32(), func(n uint32) machine.NodeID { return machine.NodeID(n) })
	return rapid.SliceOfN(rapid.Custom(func(t *rapid.T) detector.News {
		return detector.News{
			Member: detector.Member{
				ID: node.Draw(t, "member"), Status: detector.Status(rapid.IntRange(0, int(detector.Left)).Draw(t, "status")),
				Incarnation: detector.NewIncarnation(rapid.Uint32Max(detector.MaxLife).Draw(t, "life"), rapid.Uint32().Draw(t, "turn")),
			},
			By: node.Draw(t, "by"),
		}
	}), 1, 5).Draw(t, "news")
}

func TestMessagesDecodeToThemselves(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		at := time.Duration(rapid.Int64Min(0).Draw(t, "at"))
		news := drawNews(t)
		for _, m := range []machine.Message{
			detector.Ping{At: at, For: 3, News: news}, detector.Ack{At: at, For: 1, Of: 2, News: news}, detector.Ask{At: at, Target: 4, News: news},
			detector.Tell{News: news}, detector.Meet{News: news}, detector.Beat{News: news},
		} {
			b := m.AppendTo(nil)
			decoded, err := detector.Codec{}.DecodeMessage(b)
			require.NoError(t, err)
			require.Equal(t, m, decoded)
			_, err = detector.Codec{}.DecodeMessage(b[:len(b)-1])
			require.Error(t, err)
			_, err = detector.Codec{}.DecodeMessage(append(b, 0))
			require.Error(t, err)
		}
	})
}

func TestBadInputIsAnError(t *testing.T) {
	for want, b := range map[string][]byte{
		"the message type is missing":                nil,
		"9 is not a known message type":              {9},
		"the number of updates is 100, but":          {4, 100},
		"a status is 4, expected at most 3":          {4, 1, 1, 1, 0, 4, 0},
		"a time is 9223372036854775808":              {1, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 1},
		"a node is 4294967296, expected at most":     {1, 0, 0x80, 0x80, 0x80, 0x80, 0x10},
		"the encoding has ended, but 1 bytes follow": {4, 0, 0},
	} {
		_, err := detector.Codec{}.DecodeMessage(b)
		require.ErrorContains(t, err, want)
	}
	_, err := detector.Codec{}.DecodeRecord([]byte{0x80, 0x80, 0x80, 0x80, 8})
	require.ErrorContains(t, err, "the life is 2147483648")
}

func FuzzDecodeMessage(f *testing.F) {
	f.Add(detector.Ping{At: 5, News: []detector.News{{Member: detector.Member{ID: 1, Incarnation: detector.NewIncarnation(1, 2)}, By: 3}}}.AppendTo(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		if m, err := (detector.Codec{}).DecodeMessage(b); err == nil {
			require.Equal(t, b, m.AppendTo(nil))
		}
	})
}

func TestConfigurationsAreChecked(t *testing.T) {
	_, err := detector.New(detector.Config{Interval: -1, Relays: 17, Suspicion: -1, Tolerance: 65, Heartbeats: nil})
	require.ErrorIs(t, err, detector.ErrConfig)
	for _, want := range []string{
		"Interval is -1ns, expected 1ms to 1h0m0s, or 0 for the default", "Relays is 17, expected 0 to 16", "Suspicion is -1, expected 0 to 1000", "Tolerance is 65, expected 0 to 64",
	} {
		require.ErrorContains(t, err, want)
	}
	_, err = detector.New(detector.Config{Interval: time.Second, AckTimeout: 2 * time.Second})
	require.ErrorContains(t, err, "AckTimeout is 2s, expected at most Interval, which is 1s")
	_, err = detector.New(detector.Config{Interval: time.Hour, AckTimeout: time.Hour})
	require.NoError(t, err, "the limits are inclusive")
}

// Settings with which members are suspected that are never late are refused.
func TestHeartbeatsMustFitTheInterval(t *testing.T) {
	for want, c := range map[string]detector.Config{
		"Interval is 1ns, expected 1ms to 1h0m0s":                                                  {Interval: 1},
		"AckTimeout is 1ns, expected 100µs to 1h0m0s":                                              {AckTimeout: 1},
		"Timeout of Heartbeats is 300ms, expected more than Interval, which is 1s":                 {Heartbeats: estimate.Fixed{Timeout: 300 * time.Millisecond}},
		"Timeout of Heartbeats is 2s, expected more than Interval, which is 2s":                    {Interval: 2 * time.Second, Heartbeats: estimate.Fixed{Timeout: 2 * time.Second}},
		"Interval of Heartbeats is 100ms, expected 0 or the Interval of the detector, which is 1s": {Heartbeats: estimate.Chen{Interval: 100 * time.Millisecond, Margin: time.Second}},
		"Interval of Heartbeats is 10s, expected 0 or the Interval of the detector, which is 1s":   {Heartbeats: estimate.Phi{Interval: 10 * time.Second, Threshold: 8}},
		"Margin is 0s, expected": {Heartbeats: estimate.Chen{}},
		"Heartbeats is *estimate.Phi, expected estimate.Fixed, Chen or Phi": {Heartbeats: (*estimate.Phi)(nil)},
	} {
		_, err := detector.New(c)
		require.ErrorIs(t, err, detector.ErrConfig)
		require.ErrorContains(t, err, want)
	}
}

// A message may say several things of its receiver, which contradicts the last of
// them.
func TestAMemberContradictsOnceInAStep(t *testing.T) {
	claim := func(life uint32) detector.News {
		return detector.News{Member: detector.Member{ID: 1, Incarnation: detector.NewIncarnation(life, 0), Status: detector.Dead}}
	}
	claims := []detector.News{claim(5), claim(9), claim(7)}
	for _, c := range []struct {
		config  detector.Config
		message machine.Message
	}{
		{detector.Config{Heartbeats: estimate.Fixed{Timeout: 3 * time.Second}}, detector.Beat{News: claims}},
		{detector.Config{}, detector.Tell{News: claims}},
	} {
		c.config.Members = []machine.NodeID{1, 2}
		p, err := detector.New(c.config)
		require.NoError(t, err)
		var out machine.Output
		n := p.Recover(1, p.Empty(1), &out)
		out.Reset()
		n.Step(machine.At{Now: 1, Input: machine.Persisted{Seq: 1}}, &out)
		out.Reset()
		n.Step(machine.At{Now: 2, Input: machine.Receive{From: 2, Message: c.message}}, &out)
		require.Equal(t, []machine.Record{detector.Life{Number: 10}}, out.Records)
	}
}

func TestStorageIsTheLastLife(t *testing.T) {
	s := &detector.Storage{}
	require.Empty(t, s.Records())
	require.NoError(t, s.Add(detector.Life{Number: 2}))
	c := s.Clone()
	require.NoError(t, s.Add(detector.Life{Number: 5}))
	require.ErrorContains(t, s.Add(detector.Life{Number: 5}), "life 5 follows life 5, expected a higher restart counter")
	require.EqualValues(t, 2, c.(*detector.Storage).Life())
	require.Equal(t, []machine.Record{detector.Life{Number: 5}}, s.Records())
}
