package main

import (
	"cmp"
	"math"
	"slices"

	"github.com/anishathalye/porcupine"
)

// settle converts the operations of one key for the checker, each with the interval in which it can have taken effect.
//
// An operation without a response may take effect at any later time or never, so each one doubles the search space.
// Three rules keep the search small without changing the result:
//   - A read without a response has no effect, and is omitted.
//   - No value is written twice, and every response includes the previous value. A write whose value no client saw can
//     therefore be omitted, and a write whose value was seen took effect before the first response with that value.
//   - Deletes are interchangeable: if any valid order exists, there is also one in which the deletes without a response
//     take effect in call order. The model requires that order, and deletes that never took effect come last.
func settle(ops []operation) []porcupine.Operation {
	ops = slices.Clone(ops)
	slices.SortFunc(ops, func(a, b operation) int { return cmp.Compare(a.Call, b.Call) })
	seen := firstSeen(ops)
	settled := make([]porcupine.Operation, 0, len(ops))
	openDeletes := 0
	for _, op := range ops {
		latest := int64(math.MaxInt64)
		switch {
		case op.isKnown():
			latest = *op.Return
		case op.Kind == "get":
			continue
		case op.Kind == "delete":
			op.openDelete = openDeletes
			openDeletes++
		default:
			first, isSeen := seen[op.Value]
			if !isSeen {
				continue
			}
			latest = max(op.Call, first)
		}
		settled = append(settled, porcupine.Operation{ClientId: op.Client, Input: op, Call: op.Call, Return: latest})
	}
	return settled
}

// firstSeen returns the time of the first response with each value. Clients compare only with values that they have seen.
func firstSeen(ops []operation) map[string]int64 {
	seen := make(map[string]int64)
	for _, op := range ops {
		if !op.isKnown() || op.Was == nil {
			continue
		}
		if first, isSeen := seen[*op.Was]; !isSeen || *op.Return < first {
			seen[*op.Was] = *op.Return
		}
	}
	return seen
}
