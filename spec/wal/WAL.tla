-------------------------------- MODULE WAL --------------------------------
(* One segment of the write-ahead log (see docs/internals/wal.md) under    *)
(* crashes, failed syncs, power loss and corruption.                       *)
EXTENDS Naturals, Sequences, TLC

CONSTANTS
    Frames,     \* the length of the log, at most 9
    Sizes,      \* "small": two fit the stage; "medium": is copied to a slot;
                \* "large": gets a mark, for its size or because of the load
    MaxStops    \* how often the process ends

VARIABLES
    size,       \* of the frame at each position
    disk,       \* what survives a power loss
    cache,      \* what the process reads
    todo,       \* batches of writes, each followed by a sync; the first is in flight
    status,     \* "down", "open", "closed" or "refused"
    log,        \* the frames that the process has
    staged,     \* how many of them are only in the stage
    slot,       \* has the newest copy
    verdict,    \* the findings of a recovery; {} is an intact log
    \* History:
    written,    \* the frames of the last complete recovery, and those appended since
    acked,      \* the frames that were acknowledged, or returned by a complete recovery
    corrupted,  \* since the last complete recovery
    stops

process == <<log, staged, slot>>
vars == <<size, disk, cache, todo, status, process, verdict, written, acked, corrupted, stops>>

Max(S) == CHOOSE x \in S : \A y \in S : y <= x
IsPrefix(s, t) == Len(s) <= Len(t) /\ s = SubSeq(t, 1, Len(s))
If(condition, x) == IF condition THEN <<x>> ELSE <<>>

-----------------------------------------------------------------------------
(* The file is a sequence of blocks. A block is written whole or not at    *)
(* all, and holds a number: 0 if it is empty or corrupt, 1 in a guard, the *)
(* number of frames that are durable in place in a mark. A frame takes two *)
(* blocks, so it can be torn.                                              *)

Header == 1
Stage(page, i) == 6 * page + 2 * i          \* page 0 or 1, frame 1 or 2
Border == {6, 7}                            \* the guards between the pages
Mark(s) == 12 + 3 * s                       \* slot 0 or 1
Copy(s) == Mark(s) + 1
Guard == 18
Place(p) == 17 + 2 * p
Blocks == 1..Place(Frames) + 1

(* A frame is named by the process that wrote it and its position. Frames  *)
(* at one position differ only in their first block. That is the worst     *)
(* case: a later write can complete a torn frame.                          *)
NewFrame == 10 * stops + Len(log) + 1
Pos(f) == f % 10
Put(b, f) == b :> f @@ b + 1 :> Pos(f)
Valid(b) == cache[b] # 0 /\ cache[b + 1] = Pos(cache[b])

Nothing == <<>>
PutInPlace(frames, positions) ==
    [b \in UNION {{Place(p), Place(p) + 1} : p \in positions} |->
        LET p == (b - 17) \div 2 IN IF b = Place(p) THEN frames[p] ELSE p]
PutStage(frames) ==
    LET At(i) == IF i <= Len(frames) THEN frames[i] ELSE 0
        Page(page) == Put(Stage(page, 1), At(1)) @@ Put(Stage(page, 2), At(2))
    IN Page(0) @@ [b \in Border |-> 1] @@ Page(1)
PutMarks(n) == Mark(0) :> n @@ Mark(1) :> n

Init ==
    /\ size \in [1..Frames -> Sizes]
    /\ disk = [b \in Blocks |-> IF b \in {Header, Guard} \cup Border THEN 1 ELSE 0]
    /\ cache = disk /\ todo = <<>> /\ status = "down" /\ verdict = {}
    /\ log = <<>> /\ staged = 0 /\ slot = 0
    /\ written = <<>> /\ acked = <<>> /\ corrupted = FALSE /\ stops = 0

-----------------------------------------------------------------------------
(* The log. After the last stop it only recovers, since no later recovery  *)
(* would check what it writes.                                             *)

Idle == status = "open" /\ todo = <<>>
Placed == Len(log) - staged

Write ==
    /\ Idle /\ Len(log) < Frames
    /\ log' = Append(log, NewFrame) /\ written' = log'
    /\ LET n == Len(log) + 1
           inPlace == PutInPlace(log', Placed + 1..n)
       IN IF size[n] = "small" /\ staged < 2
          THEN /\ todo' = <<PutStage(SubSeq(log', Placed + 1, n))>>
               /\ staged' = staged + 1 /\ slot' = slot
          ELSE IF size[n] # "large"
          THEN /\ staged' = 0 /\ slot' = 1 - slot
               /\ todo' = <<inPlace @@ Mark(slot') :> Placed @@ Put(Copy(slot'), NewFrame)>>
          ELSE /\ todo' = <<inPlace, Mark(0) :> n>>
               /\ staged' = 0 /\ slot' = slot
    /\ UNCHANGED <<size, disk, cache, status, verdict, acked, corrupted, stops>>

Close ==
    /\ Idle /\ status' = "closed"
    /\ todo' = If(staged > 0, PutInPlace(log, Placed + 1..Len(log))) \o <<PutMarks(Len(log))>>
    /\ UNCHANGED <<size, disk, cache, process, verdict, written, acked, corrupted, stops>>

(* The last sync of a write acknowledges it, and that of a recovery ends it. *)
Sync ==
    /\ todo # <<>> /\ stops < MaxStops
    /\ disk' = Head(todo) @@ disk /\ cache' = Head(todo) @@ cache
    /\ todo' = Tail(todo) /\ verdict' = {}
    /\ IF todo' = <<>> THEN acked' = log /\ written' = log /\ corrupted' = FALSE
                       ELSE UNCHANGED <<acked, written, corrupted>>
    /\ UNCHANGED <<size, status, process, stops>>

(* A page of the stage is read up to its first invalid frame. *)
Read(page) == {Stage(page, i) : i \in IF Valid(Stage(page, 1)) THEN 1..2 ELSE {1}}
Staged == Read(0) \cup Read(1)
Copies == {b \in Staged \cup {Copy(0), Copy(1)} : Valid(b)}
CopiesOf(p) == {b \in Copies : Pos(cache[b]) = p}
Marked == Max({cache[Mark(0)], cache[Mark(1)]})

Found(p) == Valid(Place(p)) \/ CopiesOf(p) # {}
End == Max({n \in 0..Frames : \A p \in 1..n : Found(p)})

(* A frame is written only when all earlier ones are durable. *)
KnownDurable ==
    Max({Marked} \cup {Pos(cache[b]) - 1 : b \in Copies}
                 \cup {p - 1 : p \in {q \in 1..Frames : Valid(Place(q))}})
GuardsHold == cache[Header] = 1 /\ cache[Guard] = 1 /\ \E b \in Border : cache[b] = 1

Refuse ==
    /\ status' = "refused" /\ verdict' = {"corrupt"}
    /\ UNCHANGED <<todo, process>>

Open(n) ==
    LET restored == {p \in 1..n : CopiesOf(p) # {} /\ (p > Marked \/ ~Valid(Place(p)))}
        invalid == {p \in restored : ~Valid(Place(p))}
        inBothPages(p) == \A page \in 0..1 : CopiesOf(p) \cap Read(page) # {}
        torn == n < Frames /\ \E b \in Staged \cup {Place(n + 1)} : Pos(cache[b]) = n + 1
    IN /\ status' = "open" /\ staged' = 0 /\ slot' = 0
       /\ log' = [p \in 1..n |-> cache[IF p \in restored THEN Max(CopiesOf(p)) ELSE Place(p)]]
       /\ verdict' = {v \in {"repaired", "restored", "dropped"} :
                         CASE v = "repaired" -> \E p \in invalid : p <= Marked
                           [] v = "restored" -> \E p \in invalid : p > Marked /\ ~inBothPages(p)
                           [] v = "dropped" -> torn}
       /\ todo' = If(restored # {}, PutInPlace(log', restored))
                  \o If(n > 0, PutInPlace(log', {n}))  \* it may be only in the cache
                  \o <<PutMarks(n) @@ Copy(0) :> 0 @@ Copy(1) :> 0>>
                  \o <<PutStage(<<>>)>>
                  \o If(n < Frames, Place(n + 1) :> 0)  \* even if it reads as 0

Recover ==
    /\ status = "down"
    /\ IF GuardsHold /\ KnownDurable <= End THEN Open(End) ELSE Refuse
    /\ UNCHANGED <<size, disk, cache, written, acked, corrupted, stops>>

-----------------------------------------------------------------------------
(* Faults. *)

(* The process ends. Any subset of the writes in flight reaches the disk.  *)
(* The others stay in the cache and no later sync writes them, as after a  *)
(* failed sync. A mark shares a sector with the first block of its copy.   *)
Stop ==
    /\ status \in {"open", "closed"} /\ stops < MaxStops
    /\ LET batch == IF todo = <<>> THEN Nothing ELSE Head(todo)
           changed == {b \in DOMAIN batch : batch[b] # disk[b]}
       IN /\ cache' = batch @@ cache
          /\ \E kept \in SUBSET changed :
                /\ \A s \in 0..1 : {Mark(s), Copy(s)} \subseteq changed => (Mark(s) \in kept <=> Copy(s) \in kept)
                /\ disk' = [b \in Blocks |-> IF b \in kept THEN batch[b] ELSE disk[b]]
    /\ status' = "down" /\ stops' = stops + 1 /\ todo' = <<>> /\ verdict' = {}
    /\ log' = <<>> /\ staged' = 0 /\ slot' = 0
    /\ UNCHANGED <<size, written, acked, corrupted>>

PowerLoss ==
    /\ status = "down" /\ cache # disk /\ cache' = disk
    /\ UNCHANGED <<size, disk, todo, status, process, verdict, written, acked, corrupted, stops>>

(* One contiguous range is destroyed between two complete recoveries. *)
Corrupt ==
    /\ status = "down" /\ cache = disk /\ ~corrupted
    /\ LET used == {b \in Blocks : disk[b] # 0}
       IN \E from \in used : \E to \in {b \in used : b >= from} :
             disk' = [b \in Blocks |-> IF b \in from..to THEN 0 ELSE disk[b]]
    /\ cache' = disk' /\ corrupted' = TRUE
    /\ UNCHANGED <<size, todo, status, process, verdict, written, acked, stops>>

Next == Write \/ Close \/ Sync \/ Recover \/ Stop \/ PowerLoss \/ Corrupt
Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
NoSilentLoss == status = "open" => IsPrefix(acked, log)
NoFalseAlarm == verdict \cap {"corrupt", "repaired"} # {} => corrupted
NothingInvented == IsPrefix(log, written)
=============================================================================
