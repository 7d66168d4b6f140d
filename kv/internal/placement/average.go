package placement

import "slices"

// Average estimates a shard's load from its last 30 samples, which are taken at
// regular intervals. The zero value has none.
type Average struct {
	samples [30]float32
	count   int
}

// Add adds a sample.
func (a *Average) Add(load float64) {
	a.samples[a.count%len(a.samples)] = float32(load)
	a.count++
}

// Sustained returns the mean of the samples, after lowering the highest quarter of
// them to the next value. So a short burst, however high, causes no handoff.
func (a *Average) Sustained() (mean float64) {
	all := a.samples
	sorted := all[:min(a.count, len(all))]
	slices.Sort(sorted)
	for _, load := range sorted {
		mean += float64(min(load, sorted[len(sorted)-1-len(sorted)/4])) / float64(len(sorted))
	}
	return mean
}
