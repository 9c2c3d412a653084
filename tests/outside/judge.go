// Judges the calls that `torture.jar run --export FILE` has written, with Porcupine (github.com/anishathalye/porcupine).
// Each key is a register with a revision. Exit code 0: linearizable, 1: not, 2: not decided in time.
// The last line of the output is Ok or Illegal. The revision of the whole store must also never decrease from one response to a later one.
//
// To see the check fail, apply tests/integration/seeded-bugs/any-heartbeat-confirms-every-read.patch, compile the changed file into a
// directory, and add `--patch DIRECTORY --rate 40` to the torture's command. The patched server confirms reads too early.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"sort"
	"time"

	"github.com/anishathalye/porcupine"
)

const limit = 10 * time.Minute

// A line of the file. Its fields are:
//   - client, call, key: the client, the operation (get or put), and the key.
//   - value: the value that was written or read, or null if the key has none.
//   - condition: the revision that a write requires. It is 0 if the key must have no value, and null for an unconditional write.
//   - start, end: nanoseconds since the run began.
//   - member: the member that received the request, or the last one if the client retried with its idempotency key.
//   - outcome: done, refused (the condition was not met), failed (nothing was changed or read), or unknown (the write may take effect
//     at any time after its start).
//   - revision: the key's revision, or 0 if the key has no value or the response had no revision.
//   - store: for a read, the revision of the whole store.
type call struct {
	Client    int
	Call      string
	Key       string
	Value     *string
	Condition *int64
	Start     int64
	End       int64
	Member    *string
	Outcome   string
	Revision  int64
	Store     int64
}

// A key's value, and the revision of its last change. 0: it is absent. unknown: a write without an answer made it, after `after`.
type register struct {
	value    string
	revision int64
	after    int64
}

const unknown = -1

func (r register) mayHave(revision int64) bool {
	return r.revision == revision || r.revision == unknown && revision > r.after
}

func (r register) learn(revision int64) register {
	return register{r.value, revision, revision}
}

func step(state, input, output interface{}) (bool, interface{}) {
	r, c := state.(register), output.(call)
	if c.Call == "get" {
		value := ""
		if c.Value != nil {
			value = *c.Value
		}
		return value == r.value && r.mayHave(c.Revision), r.learn(c.Revision)
	}
	met := c.Condition == nil || r.mayHave(*c.Condition)
	switch c.Outcome {
	case "done":
		return met && c.Revision > r.after, register{*c.Value, c.Revision, c.Revision}
	case "refused":
		return c.Condition != nil && c.Revision != *c.Condition && r.mayHave(c.Revision), r.learn(c.Revision)
	default: // no answer: the write was made if its condition was met, or comes too late to be seen
		if met {
			return true, register{*c.Value, unknown, r.after}
		}
		return true, r
	}
}

var model = porcupine.Model{
	Partition: func(all []porcupine.Operation) [][]porcupine.Operation {
		keys := map[string][]porcupine.Operation{}
		for _, each := range all {
			key := each.Output.(call).Key
			keys[key] = append(keys[key], each)
		}
		var parts [][]porcupine.Operation
		for _, part := range keys {
			parts = append(parts, part)
		}
		return parts
	},
	Init: func() interface{} { return register{} },
	Step: step,
	DescribeOperation: func(input, output interface{}) string {
		line, _ := json.Marshal(output)
		return string(line)
	},
}

// The revision of the whole store that an answer told; 0: none.
func (c call) storeRevision() int64 {
	if c.Call == "get" {
		return c.Store
	}
	if c.Outcome == "done" {
		return c.Revision
	}
	return 0
}

// The revision of the whole store never falls from one answer to a later call, whichever keys they are about.
func inOrder(calls []call) error {
	var starts []call
	for _, c := range calls {
		if c.storeRevision() != 0 {
			starts = append(starts, c)
		}
	}
	ends := append([]call{}, starts...)
	sort.Slice(starts, func(i, j int) bool { return starts[i].Start < starts[j].Start })
	sort.Slice(ends, func(i, j int) bool { return ends[i].End < ends[j].End })
	newest := int64(0)
	for _, c := range starts {
		for ; len(ends) > 0 && ends[0].End < c.Start; ends = ends[1:] {
			if ends[0].storeRevision() > newest {
				newest = ends[0].storeRevision()
			}
		}
		if c.storeRevision() < newest {
			line, _ := json.Marshal(c)
			return fmt.Errorf("revision %d was told before this call began: %s", newest, line)
		}
	}
	return nil
}

func main() {
	file, err := os.Open(os.Args[1])
	if err != nil {
		fmt.Println(err)
		os.Exit(2)
	}
	var calls []call
	var history []porcupine.Operation
	counts := map[string]int{}
	lines := bufio.NewScanner(file)
	for lines.Scan() {
		var c call
		if err := json.Unmarshal(lines.Bytes(), &c); err != nil {
			fmt.Println(err)
			os.Exit(2)
		}
		counts[c.Call+" "+c.Outcome]++
		if c.Outcome == "failed" || c.Call == "get" && c.Outcome == "unknown" {
			continue // without effect
		}
		calls = append(calls, c)
		end := c.End
		if c.Outcome == "unknown" {
			end = math.MaxInt64
		}
		history = append(history, porcupine.Operation{ClientId: c.Client, Input: c.Call, Call: c.Start, Output: c, Return: end})
	}
	fmt.Println(len(history), "calls with an effect;", counts)
	if err := inOrder(calls); err != nil {
		fmt.Println("Illegal:", err)
		os.Exit(1)
	}
	result, info := porcupine.CheckOperationsVerbose(model, history, limit)
	fmt.Println(result)
	if result == porcupine.Illegal {
		if porcupine.VisualizePath(model, info, os.Args[1]+".html") == nil {
			fmt.Println("see", os.Args[1]+".html")
		}
		os.Exit(1)
	}
	if result != porcupine.Ok {
		os.Exit(2)
	}
}
