------------------------------- MODULE Resume -------------------------------
(***************************************************************************)
(* Nodes whose application keeps its state in a database (rsm.Persistent). *)
(* Consensus is abstracted: `log` is the committed log, which each node    *)
(* learns at its own pace, and forgets in a crash. A command that appears  *)
(* twice in the log is a retry.                                            *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANTS Nodes, Commands, Length, MaxCrashes

VARIABLES
    log,        \* the committed log; it never changes
    crashes,
    damaged,    \* a database or a WAL was lost
    status,     \* "down", "up", "restoring" or "lacking" its state
    known,      \* the commit index that the node's log knows
    snapshot,   \* the newest snapshot of the node's log
    stored,     \* the one that is durable in the WAL
    open,       \* the image that the open transaction has reached
    disk,       \* the synced image of the database, and the later commits
    synced,     \* the index that a finished Sync has covered
    incomplete  \* the durable mark of a Restore, which is not in the WAL

vars == <<log, damaged, crashes, status, known, snapshot, stored, open, disk, synced, incomplete>>

Min(a, b) == IF a < b THEN a ELSE b

(* An image is the application's state, which is the sequence of the        *)
(* commands that took effect, and the replica's records: the applied index  *)
(* and the result of each command, or 0. A Restore that is half done leaves *)
(* an image that is not whole, with or without the old records.             *)
Empty == [whole |-> TRUE, state |-> <<>>, index |-> 0, results |-> [c \in Commands |-> 0]]

Step(image) ==
    LET c == log[image.index + 1]
        next == [image EXCEPT !.index = @ + 1]
    IN  IF image.results[c] # 0 THEN next
        ELSE [next EXCEPT !.state = Append(@, c), !.results[c] = Len(image.state) + 1]

RECURSIVE Fold(_)
Fold(i) == IF i = 0 THEN Empty ELSE Step(Fold(i - 1))

(* A checkpoint has no image: it stands for the database. *)
Checkpoint(i) == [index |-> i, images |-> {}]
Snapshot(i, image) == [index |-> i, images |-> {image}]
IsCheckpoint(s) == s.images = {}

Committed(n) == disk[n][Len(disk[n])]

(* The log takes a snapshot (TakeSnapshot), or replaces its newest one      *)
(* (ReplaceSnapshot).                                                       *)
Accepts(n, i) == snapshot[n].index <= i /\ i <= known[n]

Init ==
    /\ log \in [1..Length -> Commands]
    /\ crashes = 0
    /\ damaged = FALSE
    /\ status = [n \in Nodes |-> "up"]
    /\ known = [n \in Nodes |-> 0]
    /\ snapshot = [n \in Nodes |-> Checkpoint(0)]
    /\ stored = snapshot
    /\ open = [n \in Nodes |-> Empty]
    /\ disk = [n \in Nodes |-> <<Empty>>]
    /\ synced = [n \in Nodes |-> 0]
    /\ incomplete = [n \in Nodes |-> FALSE]

-----------------------------------------------------------------------------

Learn(n) ==
    /\ status[n] \in {"up", "lacking"} /\ known[n] < Length
    /\ known' = [known EXCEPT ![n] = @ + 1]
    /\ UNCHANGED <<log, damaged, crashes, status, snapshot, stored, open, disk, synced, incomplete>>

(* Entries up to the image's index are skipped. Those up to the index of    *)
(* the snapshot are not delivered.                                          *)
ApplyBatch(n) ==
    /\ status[n] = "up" /\ snapshot[n].index <= open[n].index /\ open[n].index < known[n]
    /\ open' = [open EXCEPT ![n] = Step(@)]
    /\ UNCHANGED <<log, damaged, crashes, status, known, snapshot, stored, disk, synced, incomplete>>

Commit(n) ==
    /\ status[n] = "up" /\ open[n].index > Committed(n).index
    /\ disk' = [disk EXCEPT ![n] = Append(@, open[n])]
    /\ UNCHANGED <<log, damaged, crashes, status, known, snapshot, stored, open, synced, incomplete>>

Sync(n) ==
    /\ status[n] = "up"
    /\ disk' = [disk EXCEPT ![n] = <<Committed(n)>>]
    /\ synced' = [synced EXCEPT ![n] = Min(open[n].index, Committed(n).index)]
    /\ UNCHANGED <<log, damaged, crashes, status, known, snapshot, stored, open, incomplete>>

TakeCheckpoint(n) ==
    /\ status[n] \in {"up", "restoring"}
    /\ \E i \in 1..synced[n] :
        /\ Accepts(n, i)
        /\ snapshot' = [snapshot EXCEPT ![n] = Checkpoint(i)]
    /\ UNCHANGED <<log, damaged, crashes, status, known, stored, open, disk, synced, incomplete>>

(* A snapshot replaces a checkpoint that a follower needs. Its image can be *)
(* ahead of its index.                                                      *)
ShareIndex(n) == Min(Committed(n).index, known[n])

Share(n) ==
    /\ status[n] = "up" /\ snapshot[n].index > 0 /\ IsCheckpoint(snapshot[n])
    /\ Accepts(n, ShareIndex(n))
    /\ snapshot' = [snapshot EXCEPT ![n] = Snapshot(ShareIndex(n), Committed(n))]
    /\ UNCHANGED <<log, damaged, crashes, status, known, stored, open, disk, synced, incomplete>>

Install(n, from) ==
    /\ status[n] # "down" /\ status[from] = "up"
    /\ ~IsCheckpoint(snapshot[from]) /\ snapshot[from].index > known[n]
    /\ snapshot' = [snapshot EXCEPT ![n] = snapshot[from]]
    /\ known' = [known EXCEPT ![n] = snapshot[from].index]
    /\ UNCHANGED <<log, damaged, crashes, status, stored, open, disk, synced, incomplete>>

(* A node without a state fetches that of any other node. *)
Refetch(n, from) ==
    /\ status[n] = "lacking" /\ status[from] = "up" /\ IsCheckpoint(snapshot[n])
    /\ LET i == Min(Committed(from).index, known[n]) IN
        /\ i > 0 /\ Accepts(n, i)
        /\ snapshot' = [snapshot EXCEPT ![n] = Snapshot(i, Committed(from))]
    /\ UNCHANGED <<log, damaged, crashes, status, known, stored, open, disk, synced, incomplete>>

Persist(n) ==
    /\ status[n] # "down"
    /\ stored' = [stored EXCEPT ![n] = snapshot[n]]
    /\ UNCHANGED <<log, damaged, crashes, status, known, snapshot, open, disk, synced, incomplete>>

BeginRestore(n) ==
    /\ status[n] \in {"up", "lacking"} /\ open[n].index < snapshot[n].index
    /\ stored[n] = snapshot[n] /\ ~IsCheckpoint(snapshot[n])
    /\ incomplete' = [incomplete EXCEPT ![n] = TRUE]
    /\ \E index \in {0, Committed(n).index} :
        disk' = [disk EXCEPT ![n] = Append(@, [Empty EXCEPT !.whole = FALSE, !.index = index])]
    /\ status' = [status EXCEPT ![n] = "restoring"]
    /\ UNCHANGED <<log, damaged, crashes, known, snapshot, stored, open, synced>>

(* The database is synced before the mark is removed. *)
EndRestore(n) ==
    /\ status[n] = "restoring"
    /\ \E image \in snapshot[n].images :
        /\ open' = [open EXCEPT ![n] = image]
        /\ disk' = [disk EXCEPT ![n] = <<image>>]
    /\ incomplete' = [incomplete EXCEPT ![n] = FALSE]
    /\ status' = [status EXCEPT ![n] = "up"]
    /\ UNCHANGED <<log, damaged, crashes, known, snapshot, stored, synced>>

(* The database keeps the synced image or any later one. The WAL and the    *)
(* database lose their unsynced writes independently.                       *)
Crash(n) ==
    /\ status[n] # "down" /\ crashes < MaxCrashes
    /\ crashes' = crashes + 1
    /\ status' = [status EXCEPT ![n] = "down"]
    /\ \E k \in DOMAIN disk[n] : disk' = [disk EXCEPT ![n] = <<@[k]>>]
    /\ snapshot' = [snapshot EXCEPT ![n] = stored[n]]
    /\ known' = [known EXCEPT ![n] = stored[n].index]
    /\ open' = [open EXCEPT ![n] = Empty]
    /\ synced' = [synced EXCEPT ![n] = 0]
    /\ UNCHANGED <<log, damaged, stored, incomplete>>

LoseDatabase(n) ==
    /\ status[n] = "down" /\ damaged' = TRUE
    /\ disk' = [disk EXCEPT ![n] = <<Empty>>]
    /\ UNCHANGED <<log, crashes, status, known, snapshot, stored, open, synced, incomplete>>

(* A repair discards the WAL, and keeps the database and the mark. *)
Repair(n) ==
    /\ status[n] = "down" /\ damaged' = TRUE
    /\ snapshot' = [snapshot EXCEPT ![n] = Checkpoint(0)]
    /\ stored' = [stored EXCEPT ![n] = Checkpoint(0)]
    /\ known' = [known EXCEPT ![n] = 0]
    /\ UNCHANGED <<log, crashes, status, open, disk, synced, incomplete>>

(* The node cannot see whether an image is whole. *)
Resume(n) ==
    /\ status[n] = "down"
    /\ LET unusable == incomplete[n] \/ Committed(n).index < snapshot[n].index IN
        /\ open' = [open EXCEPT ![n] = IF unusable THEN Empty ELSE Committed(n)]
        /\ status' = [status EXCEPT ![n] = IF unusable THEN "lacking" ELSE "up"]
    /\ UNCHANGED <<log, damaged, crashes, known, snapshot, stored, disk, synced, incomplete>>

Next ==
    \E n \in Nodes :
        \/ Learn(n) \/ ApplyBatch(n) \/ Commit(n) \/ Sync(n)
        \/ TakeCheckpoint(n) \/ Share(n) \/ Persist(n)
        \/ \E from \in Nodes \ {n} : Install(n, from) \/ Refetch(n, from)
        \/ BeginRestore(n) \/ EndRestore(n) \/ Crash(n) \/ Resume(n)
        \/ LoseDatabase(n) \/ Repair(n)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------

(* State and results are those of a node that has never crashed. So each    *)
(* command takes effect once, and its retries get the same result.          *)
AsIfNoCrash == \A n \in Nodes : status[n] = "up" => open[n] = Fold(open[n].index)

(* No crash makes a node depend on the state of another one. *)
SelfSufficient == ~damaged => \A n \in Nodes : status[n] = "lacking" => ~IsCheckpoint(snapshot[n])

(* A node that lacks compacted entries has a snapshot to restore. *)
NoGap == \A n \in Nodes : status[n] = "up" /\ open[n].index < snapshot[n].index => ~IsCheckpoint(snapshot[n])

(* A checkpoint can be replaced at any time, without a further commit. The  *)
(* follower that needs it may be required for a quorum.                     *)
CanShare == \A n \in Nodes : status[n] = "up" /\ IsCheckpoint(snapshot[n]) => Accepts(n, ShareIndex(n))
=============================================================================
