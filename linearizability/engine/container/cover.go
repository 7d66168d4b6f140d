package container

import "math/bits"

// covered is the count of a cell that is no longer searched for.
const covered = 1 << 30

// cover is a segment tree over a row of cells. It counts how many ranges cover
// each cell, and finds the cells that no range covers.
type cover struct {
	size int // a power of two, at least the number of cells
	// least[k] is the least count of the cells of node k, without the added of
	// its ancestors; node k has the children 2k and 2k+1, and cell c is node
	// size+c.
	least, added []int32
}

// newCover makes a cover of cells with the given counts.
func newCover(counts []int32) *cover {
	size := 1 << bits.Len(uint(max(len(counts), 1)-1))
	c := &cover{size: size, least: make([]int32, 2*size), added: make([]int32, size)}
	copy(c.least[size:], counts)
	for k := size + len(counts); k < 2*size; k++ {
		c.least[k] = covered
	}
	for k := size - 1; k > 0; k-- {
		c.least[k] = min(c.least[2*k], c.least[2*k+1])
	}
	return c
}

// uncover removes a range that covered the cells of where.
func (c *cover) uncover(where span) {
	l, r := c.size+int(where.lo), c.size+int(where.hi)+1
	left, right := l, r-1
	for ; l < r; l, r = l>>1, r>>1 {
		if l&1 == 1 {
			c.lower(l)
			l++
		}
		if r&1 == 1 {
			r--
			c.lower(r)
		}
	}
	c.update(left)
	c.update(right)
}

func (c *cover) lower(k int) {
	c.least[k]--
	if k < c.size {
		c.added[k]--
	}
}

func (c *cover) update(k int) {
	for k >>= 1; k > 0; k >>= 1 {
		c.least[k] = min(c.least[2*k], c.least[2*k+1]) + c.added[k]
	}
}

// collect appends to found the cells of where that no range covers, in order.
// Later calls do not find them again.
func (c *cover) collect(where span, found []int32) []int32 {
	return c.search(1, span{0, int32(c.size) - 1}, where, 0, found)
}

func (c *cover) search(k int, cells, where span, above int32, found []int32) []int32 {
	if cells.hi < where.lo || where.hi < cells.lo || c.least[k]+above > 0 {
		return found
	}
	if k >= c.size {
		c.least[k] = covered
		return append(found, cells.lo)
	}
	above += c.added[k]
	middle := cells.lo + (cells.hi-cells.lo)/2
	found = c.search(2*k, span{cells.lo, middle}, where, above, found)
	found = c.search(2*k+1, span{middle + 1, cells.hi}, where, above, found)
	c.least[k] = min(c.least[2*k], c.least[2*k+1]) + c.added[k]
	return found
}

// leastIn returns the least count of the cells of where.
func (c *cover) leastIn(where span) int32 {
	return c.leastBelow(1, span{0, int32(c.size) - 1}, where)
}

// leastBelow is leastIn for the cells of node k, without the added of its ancestors.
func (c *cover) leastBelow(k int, cells, where span) int32 {
	switch {
	case cells.hi < where.lo || where.hi < cells.lo:
		return covered
	case where.lo <= cells.lo && cells.hi <= where.hi:
		return c.least[k]
	}
	middle := cells.lo + (cells.hi-cells.lo)/2
	left := c.leastBelow(2*k, span{cells.lo, middle}, where)
	right := c.leastBelow(2*k+1, span{middle + 1, cells.hi}, where)
	return min(left, right) + c.added[k]
}
