package choose

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func weighted(weights ...uint8) (all []Backend) {
	for i, w := range weights {
		all = append(all, Backend{Address: strconv.Itoa(i), Weight: w})
	}
	return all
}

func drawBackends(t *rapid.T) (all []Backend, total int) {
	all = weighted(rapid.SliceOfN(rapid.Uint8Range(1, 4), 2, 8).Draw(t, "weights")...)
	for _, b := range all {
		total += int(b.Weight)
	}
	return all, total
}

func table(t require.TestingT, backends []Backend, c Config) *Table {
	table, err := New(backends, c)
	require.NoError(t, err)
	return table
}

// owners sends n keys, one request at a time.
func owners(t *Table, now time.Duration, n int) (of []string, counts map[string]int) {
	counts = map[string]int{}
	for key := range n {
		k := t.Pick(now, Hash(strconv.Itoa(key)))
		t.Done(now, k, Succeeded)
		of = append(of, k.Backend.Address)
		counts[k.Backend.Address]++
	}
	return of, counts
}

func TestEveryRoundIsFair(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		backends, total := drawBackends(t)
		seed, skipped := rapid.Uint64().Draw(t, "seed"), rapid.IntRange(0, 50).Draw(t, "skipped")
		round := func(policy Policy, n int) map[string]int {
			pool := table(t, backends, Config{Policy: policy, Seed: seed})
			owners(pool, 0, skipped)
			_, counts := owners(pool, 0, n)
			return counts
		}
		plain, smooth := round(RoundRobin, len(backends)), round(WeightedRoundRobin, total)
		least := table(t, backends, Config{Policy: LeastRequests, Seed: seed})
		for range total {
			least.Pick(0, 0)
		}
		for _, s := range least.Status(0) {
			require.Equal(t, 1, plain[s.Address])
			require.EqualValues(t, s.Weight, smooth[s.Address])
			require.EqualValues(t, s.Weight, s.Open)
		}
	})
}

func TestWeightedTurnsAreSpread(t *testing.T) {
	order, _ := owners(table(t, weighted(5, 1, 1), Config{Policy: WeightedRoundRobin}), 0, 14)
	require.Contains(t, fmt.Sprint(order), "0 0 1 0 2 0 0")
}

func TestARoundIsKeptUnlessItIsLongOrABackendStarts(t *testing.T) {
	backends := weighted(255, 255, 255, 255, 4)
	pool := table(t, backends[:4], Config{Policy: WeightedRoundRobin, SlowStart: time.Second})
	pool.Update(0, backends)
	require.Nil(t, pool.round)
	owners(pool, 0, 77)
	pool.Advance(time.Second)
	require.Len(t, pool.round, longestRound)
	require.Equal(t, table(t, backends, Config{Policy: WeightedRoundRobin}).round, pool.round, "no credit is left over")
}

// A round that is too long to keep has the same turns, and begins anywhere too.
func TestALongRound(t *testing.T) {
	short, _ := owners(table(t, weighted(5, 5, 5, 5, 1), Config{Policy: WeightedRoundRobin}), 0, 200)
	first := map[string]bool{}
	for seed := range uint64(100) {
		pool := table(t, weighted(250, 250, 250, 250, 50), Config{Policy: WeightedRoundRobin, Seed: seed})
		require.Nil(t, pool.round)
		long, _ := owners(pool, 0, 50)
		require.Contains(t, strings.Join(short, ""), strings.Join(long, ""))
		first[long[0]] = true
	}
	require.Len(t, first, 5)
}

// With one choice the fullest of 100 backends would be some 25 above the mean.
func TestRandomChoicesStayNearTheMean(t *testing.T) {
	for _, policy := range []Policy{PowerOfTwo, PeakEWMA} {
		pool := table(t, weighted(make([]uint8, 100)...), Config{Policy: policy})
		for range 10_000 {
			pool.Pick(0, 0)
		}
		for _, s := range pool.Status(0) {
			require.LessOrEqual(t, s.Open, 103, policy)
		}
	}
}

func TestKeysFollowWeights(t *testing.T) {
	for policy := BoundedHash; policy <= Maglev; policy++ {
		_, counts := owners(table(t, weighted(2, 6, 12), Config{Policy: policy}), 0, 20_000)
		require.InEpsilonSlice(t, []int{2000, 6000, 12_000}, []int{counts["0"], counts["1"], counts["2"]}, 0.12, policy)
	}
}

// Whether a backend is removed or down, only its keys move. Neither the order of
// the list nor the seed matters.
func TestMinimalMovement(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		backends, _ := drawBackends(t)
		policy := rapid.SampledFrom([]Policy{BoundedHash, Rendezvous, Maglev}).Draw(t, "policy")
		pool := table(t, backends, Config{Policy: policy})
		before, _ := owners(pool, 0, 500)
		backends = rapid.Permutation(backends).Draw(t, "order")
		gone, allowed := backends[0].Address, 0
		if rapid.Bool().Draw(t, "down") {
			pool.SetHealthy(0, gone, false)
		} else if pool = table(t, backends[1:], Config{Policy: policy, Seed: 7}); policy == Maglev {
			allowed = 15 // 3%
		}
		after, counts := owners(pool, 0, 500)
		require.Zero(t, counts[gone])
		moved := 0
		for key := range before {
			if before[key] != gone && before[key] != after[key] {
				moved++
			}
		}
		require.LessOrEqual(t, moved, allowed)
	})
}

// Processes of different versions must agree on where keys go.
func TestPlacesOfKeysDoNotChange(t *testing.T) {
	var all []string
	for policy := BoundedHash; policy <= Maglev; policy++ {
		of, _ := owners(table(t, weighted(1, 1, 2, 1), Config{Policy: policy}), 0, 12)
		all = append(all, fmt.Sprint(of))
	}
	require.Equal(t, []string{"[2 2 2 2 2 1 0 0 1 1 0 2]", "[2 2 1 2 2 2 1 2 2 2 1 3]", "[0 1 2 3 1 3 1 0 3 1 1 2]"}, all)
}

func TestLoadsAreBounded(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		backends, total := drawBackends(t)
		quarters := rapid.IntRange(4, 8).Draw(t, "factor in quarters")
		pool := table(t, backends, Config{Policy: BoundedHash, LoadFactor: float64(quarters) / 4})
		owners(pool, 0, 10) // requests that have ended make no room
		for i, key := range rapid.SliceOfN(rapid.SampledFrom([]string{"hot", "hot", "cold"}), 20, 60).Draw(t, "keys") {
			pool.Pick(0, Hash(key))
			for _, s := range pool.Status(0) {
				require.LessOrEqual(t, float64(s.Open), math.Ceil(float64(quarters*(i+1)*int(s.Weight))/float64(4*total)))
			}
		}
	})
}

func TestSlowStart(t *testing.T) {
	backends := weighted(8, 8, 8, 8)
	for policy := range Maglev + 1 {
		for how, begin := range map[string]func(*Table){
			"added":   func(p *Table) { p.Update(0, backends[:3]); p.Update(0, backends) },
			"healthy": func(p *Table) { p.SetHealthy(0, "3", false); p.SetHealthy(0, "3", true) },
		} {
			pool := table(t, backends, Config{Policy: policy, SlowStart: 2 * time.Second})
			begin(pool)
			for second, share := range []float64{0.1, 0.55, 1} {
				_, counts := owners(pool, time.Duration(second)*time.Second, 6000)
				require.InEpsilon(t, 6000*share/(3+share), counts["3"], 0.2, "%v, %s, after %d s", policy, how, second)
			}
			require.Equal(t, policy == PeakEWMA, pool.Timed())
		}
	}
}

func TestAnIdleNewcomerIsNotFlooded(t *testing.T) {
	for _, policy := range []Policy{LeastRequests, PowerOfTwo, PeakEWMA} {
		pool := table(t, weighted(1, 1, 1), Config{Policy: policy, SlowStart: time.Minute})
		for range 300 {
			pool.Pick(0, 0)
		}
		pool.Update(0, weighted(1, 1, 1, 1))
		_, counts := owners(pool, 0, 3100)
		require.InDelta(t, 100, counts["3"], 5, policy)
	}
}

func TestZones(t *testing.T) {
	backends := weighted(1, 1, 1, 1, 1)
	for i := range 4 {
		backends[i].Zone = "here"
	}
	for policy := range Maglev + 1 {
		pool := table(t, backends, Config{Policy: policy, Zone: "here"})
		for down, serving := range []string{"[0 1 2 3]", "[1 2 3]", "[2 3 4]", "[3 4]", "[4]", "[0 1 2 3]"} {
			of, _ := owners(pool, 0, 100)
			slices.Sort(of)
			require.Equal(t, serving, fmt.Sprint(slices.Compact(of)), "%v, %d down", policy, down)
			pool.SetHealthy(0, strconv.Itoa(down), false)
		}
	}
}

func TestUpdateReplacesAListOfTheSameLength(t *testing.T) {
	pool := table(t, weighted(1), Config{SlowStart: time.Minute})
	for _, b := range []Backend{{"0", 2, ""}, {"0", 2, "x"}, {"other", 2, "x"}} {
		pool.Update(0, []Backend{b})
		require.Equal(t, []Status{{Backend: b, Share: 1}}, pool.Status(0), "the only backend has no slow start")
	}
}

func TestAnEjectionEndsInASlowStart(t *testing.T) {
	pool := table(t, weighted(1, 1, 1), Config{SlowStart: time.Minute, EjectAfter: 1, MaxEjectedPercent: 66})
	for range 3 {
		pool.Done(0, pool.Pick(0, 0), Failed)
	}
	pool.Advance(10 * time.Second)
	s := pool.Status(10 * time.Second)
	require.InDelta(t, 2.1, s[0].Share+s[1].Share+s[2].Share, 1e-9)
}

func TestHalfOfTheBackendsMayBeEjected(t *testing.T) {
	pool := table(t, weighted(make([]uint8, 100)...), Config{})
	require.Equal(t, 50, pool.room())
}

func TestASmallerPoolReadmitsAnEjectedBackend(t *testing.T) {
	pool := table(t, weighted(1, 1, 1, 1), Config{EjectAfter: 1})
	for range 4 {
		if k := pool.Pick(0, 0); k.Backend.Address >= "2" {
			pool.Done(0, k, Failed)
		}
	}
	pool.Update(0, weighted(1, 1, 1, 1)[1:])
	s := pool.Status(0)
	require.Equal(t, []bool{false, true}, []bool{s[2].Ejected > 0, s[3].Ejected > 0})
}

func TestBadConfig(t *testing.T) {
	for _, c := range []Config{{EjectFor: -1}, {MaxEjectFor: -1}, {MaxEjectFor: longest + 1}} {
		_, err := New(nil, c)
		require.ErrorContains(t, err, "expected 0 to a year")
	}
	_, err := New(nil, Config{Policy: 8, SlowStart: -1, MaxEjectFor: 1, MaxEjectedPercent: 101, Decay: math.MaxInt64, LoadFactor: math.NaN(), RetryPercent: 101})
	for _, field := range []string{"Policy", "SlowStart", "MaxEjectFor", "MaxEjectedPercent", "Decay", "LoadFactor", "RetryPercent"} {
		require.ErrorContains(t, err, field+" is ")
	}
}

// anyUse does anything to a table with any settings.
func anyUse(t *rapid.T) {
	c := Config{
		Policy: Policy(rapid.IntRange(0, int(Maglev)).Draw(t, "policy")), Seed: rapid.Uint64().Draw(t, "seed"),
		SlowStart: rapid.SampledFrom([]time.Duration{0, 1, time.Minute}).Draw(t, "slow start"), LoadFactor: 1,
		Zone:       rapid.SampledFrom([]string{"", "x"}).Draw(t, "zone"),
		EjectAfter: rapid.SampledFrom([]int{1, 2, -1}).Draw(t, "eject after"), MaxEjectedPercent: 100 - rapid.IntRange(0, 99).Draw(t, "kept"),
	}
	address := rapid.Map(rapid.IntRange(0, 4), strconv.Itoa)
	backends := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) Backend {
		return Backend{address.Draw(t, "address"), rapid.Uint8Max(3).Draw(t, "weight"), rapid.SampledFrom([]string{"x", "y"}).Draw(t, "zone")}
	}), 0, 6)
	pool, now, open := table(t, backends.Draw(t, "backends"), c), time.Duration(0), []Ticket{}
	pick := func(t *rapid.T) Ticket {
		k, all := pool.Pick(now, rapid.Uint64().Draw(t, "key")), pool.Status(now)
		require.Equal(t, k.Backend != nil, slices.ContainsFunc(all, func(s Status) bool { return !s.Removed }))
		sound := func(s Status) bool { return !s.Removed && !s.Down && s.Ejected == 0 }
		for _, s := range all {
			if k.Backend != nil && s.Backend == *k.Backend {
				require.Positive(t, s.Share)
				require.Equal(t, slices.ContainsFunc(all, sound), sound(s))
			}
		}
		return k
	}
	t.Repeat(map[string]func(*rapid.T){
		"pick": func(t *rapid.T) { open = append(open, pick(t)) },
		"fail": func(t *rapid.T) { pool.Done(now, pick(t), Failed) },
		"retry": func(t *rapid.T) {
			tried := rapid.SliceOfN(address, 1, 3).Draw(t, "tried")
			if k := pool.Retry(now, tried); k.Backend != nil {
				require.NotContains(t, tried, k.Backend.Address)
				open = append(open, k)
			}
		},
		"done": func(t *rapid.T) {
			if len(open) > 0 {
				pool.Done(now, open[0], Outcome(rapid.IntRange(0, int(Declined)).Draw(t, "outcome")))
				open = open[1:]
			}
		},
		"wait": func(t *rapid.T) {
			now += time.Duration(rapid.IntRange(1, 20).Draw(t, "s")) * time.Second
			pool.Advance(now)
		},
		"check":  func(t *rapid.T) { pool.SetHealthy(now, address.Draw(t, "address"), rapid.Bool().Draw(t, "healthy")) },
		"update": func(t *rapid.T) { pool.Update(now, backends.Draw(t, "backends")) },
		"": func(t *rapid.T) {
			requireFreshBids(t, pool)
			requireExactSums(t, pool)
			listed, ejected, leaked := 0, 0, map[string]int{}
			for _, s := range pool.Status(now) {
				require.NotContains(t, leaked, s.Address)
				leaked[s.Address] = s.Open
				if !s.Removed {
					listed, ejected = listed+1, ejected+int(min(s.Ejected, 1))
				}
			}
			require.LessOrEqual(t, 100*ejected, c.MaxEjectedPercent*listed)
			require.Less(t, ejected, max(listed, 1))
			for _, k := range open {
				if k.Backend != nil {
					leaked[k.Backend.Address]--
				}
			}
			for address, n := range leaked {
				require.Zero(t, n, address)
			}
		},
	})
}

func TestAnyUse(t *testing.T) { rapid.Check(t, anyUse) }

// FuzzTable takes any bytes as settings and calls: counts are exact, the limit of
// ejections holds, and a sound backend is picked whenever there is one.
func FuzzTable(f *testing.F) {
	f.Add(slices.Repeat([]byte("any bytes"), 1000))
	f.Fuzz(rapid.MakeFuzz(anyUse))
}

func TestUnknownPolicyNamesAreRejected(t *testing.T) {
	var p Policy
	require.NoError(t, p.UnmarshalText([]byte(Maglev.String())))
	require.ErrorContains(t, p.UnmarshalText([]byte("fastest")), `policy "fastest": expected one of`)
	require.Equal(t, Maglev, p)
}
