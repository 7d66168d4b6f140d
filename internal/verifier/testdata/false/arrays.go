//go:build proof

package generated

import "github.com/tenet-go/tenet/internal/proof"

type blockReader struct {
	block *[4]byte
	rest  []byte // a part of block
}

// fails: a pointer to an array that may overlap a slice
// false for: b := &[4]byte{1}; arrayIsCleared(blockReader{b, b[:]})
//
//proof:theorem
func arrayIsCleared(r blockReader) {
	if r.block == nil || len(r.rest) == 0 {
		return
	}
	next := r.rest[0]
	*r.block = [4]byte{}
	proof.Assert("clearing the block leaves the rest", r.rest[0] == next)
}

// fails: a pointer to an array that may overlap a slice
// false for: b := &[4]byte{}; arrayIsRead(b, b[:])
//
//proof:theorem
func arrayIsRead(block *[4]byte, rest []byte) {
	if block == nil || len(rest) == 0 {
		return
	}
	before := *block
	rest[0] = 1
	proof.Assert("writing the rest leaves the block", *block == before)
}

type shortBlock [2]byte

// fails: a pointer to an array that may overlap a slice
// false for: b := &[4]byte{}; arraysOverlap(b, (*shortBlock)(b[:2]))
//
//proof:theorem
func arraysOverlap(long *[4]byte, boxed any) {
	if short, _ := boxed.(*shortBlock); long != nil && short != nil {
		long[0] = 1
		short[0] = 2
		proof.Assert("arrays of different lengths are apart", long[0] == 1)
	}
}

func clearBlock(block *[4]byte) { *block = [4]byte{} }

//proof:trusted clearBlock it writes only to the block
func clearsBlock(block *[4]byte) {
	proof.Modifies(block)
	clearBlock(block)
}

// fails: a pointer to an array that may overlap a slice
// false for: b := &[4]byte{1}; arrayIsModified(b, b[:])
//
//proof:theorem
func arrayIsModified(block *[4]byte, rest []byte) {
	if block == nil || len(rest) == 0 {
		return
	}
	next := rest[0]
	clearBlock(block)
	proof.Assert("clearing the block leaves the rest", rest[0] == next)
}

//proof:theorem
func knownArraysAreAccepted(blocks [][4]byte, inStruct *struct{ block [4]byte }) {
	if len(blocks) == 0 || inStruct == nil {
		return
	}
	own := &[2][4]byte{}
	own[1][0] = 1
	blocks[0][0] = 2
	inStruct.block[0] = 3
	proof.Assert("each array has its value", own[1][0] == 1 && blocks[0][0] == 2 && inStruct.block[0] == 3)
}
