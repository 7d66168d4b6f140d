------------------------------- MODULE Proof --------------------------------
(***************************************************************************)
(* The lemmas that make the properties of HandoffRules inductive:          *)
(*                                                                         *)
(*     tenet spec prove spec/handoff/Proof.cfg                             *)
(***************************************************************************)
EXTENDS HandoffRules

Ended(h) == h \in finished \/ h \in aborted

HandoffsEndOnce == \A h \in Handoff : (Ended(h) => h \in begun) /\ ~(h \in finished /\ h \in aborted)

\* A target has keys, and belongs to one handoff.  Until that has finished, the
\* target is filling and not listed.
Targets ==
    /\ \A <<h, t>> \in made : \E k \in Key : <<t, k>> \in range
    /\ \A <<h, t>> \in made, g \in Handoff : <<g, t>> \in made => g = h
    /\ \A <<h, t>> \in made : h \notin finished =>
           phase[t] = "filling" /\ t \notin replaced /\ \A k \in Key : owner[k] # t

\* A shard without keys is unused.
Unused ==
    \A s \in Shard : (\A k \in Key : <<s, k>> \notin range) => phase[s] = "filling" /\ s \notin replaced /\ s \notin gone

Moves ==
    /\ \A k \in Key, h \in Handoff : moving[k] = h => ~Ended(h) /\ <<h, target[k]>> \in made /\ <<target[k], k>> \in range
    /\ \A <<h, t>> \in made, k \in Key : ~Ended(h) /\ <<t, k>> \in range => moving[k] = h /\ target[k] = t
    /\ \A k, j \in Key : moving[k] \in begun /\ owner[j] = owner[k] => moving[j] = moving[k]

\* A shard that has ever been listed is listed for all its keys, until it is
\* replaced.
Listed ==
    /\ \A k \in Key : <<owner[k], k>> \in range /\ owner[k] \notin replaced
    /\ \A <<s, k>> \in range :
           s \notin replaced /\ (phase[s] # "filling" \/ \E h \in finished : <<h, s>> \in made) => owner[k] = s

\* A replaced shard never serves again.
Replaced ==
    \A s \in Shard :
        /\ s \in replaced => phase[s] = "retired" \/ (phase[s] = "frozen" /\ handoff[s] \in finished)
        /\ phase[s] = "retired" => s \in replaced
        /\ s \in settled => phase[s] = "retired"
        /\ s \in gone => s \in settled \/ \E h \in aborted : <<h, s>> \in made

\* Until its handoff ends, a chunk equals the state of a frozen source.
Chunks ==
    \A <<h, k, v, r, e>> \in chunks : ~Ended(h) =>
        /\ phase[owner[k]] = "frozen" /\ handoff[owner[k]] = h
        /\ v = data[owner[k], k] /\ r = revision[owner[k]] /\ e = era[owner[k]]

\* So does a target that has loaded it.
Loaded ==
    /\ \A <<t, k>> \in loaded : \E h \in Handoff : <<h, t>> \in made
    /\ \A <<t, k>> \in loaded, h \in Handoff : <<h, t>> \in made /\ ~Ended(h) =>
           /\ phase[owner[k]] = "frozen" /\ handoff[owner[k]] = h
           /\ data[t, k] = data[owner[k], k] /\ revision[t] >= revision[owner[k]] /\ era[t] >= era[owner[k]]

CopiedIsLoaded ==
    /\ \A <<h, s>> \in copied : h \in begun
    /\ \A k \in Key, h \in Handoff : moving[k] = h /\ <<h, owner[k]>> \in copied => <<target[k], k>> \in loaded

\* A late chunk that reaches a listed target before it thaws changes nothing.
LateChunks ==
    \A <<h, k, v, r, e>> \in chunks, t \in Shard :
        h \in finished /\ <<h, t>> \in made /\ <<t, k>> \in range /\ phase[t] = "filling" => v = data[t, k]

\* A revision determines the value of a key, across all its shards.
Versions ==
    /\ \A <<k, r, v>> \in versions : r <= revision[owner[k]] /\ (r = revision[owner[k]] => v = data[owner[k], k])
    /\ \A <<k, r, v>> \in versions, u \in Value : <<k, r, u>> \in versions => u = v

\* A target keeps a version that it has acknowledged until its next pass.
Synced ==
    \A <<t, k, r>> \in synced :
        /\ r <= pass[t, k]
        /\ r = pass[t, k] /\ phase[t] = "filling" /\ ~ByLoad(t, k) => <<k, r, data[t, k]>> \in versions

OwnerIsLoaded == \A k \in Key : phase[owner[k]] = "filling" => <<owner[k], k>> \in loaded

\* After the last pass, no version that a target accepts changes it.
LatePatches ==
    \A <<k, r, v>> \in versions, <<h, t>> \in made :
        (/\ <<t, k>> \in loaded /\ ~ByLoad(t, k) /\ phase[t] = "filling"
         /\ ~Ended(h) \/ owner[k] = t
         /\ r >= pass[t, k]) => v = data[t, k]

OwnerIsAhead == \A k \in Key : revision[owner[k]] >= lastRevision[k] /\ era[owner[k]] >= lastEra[k]

Locks ==
    /\ \A <<x, s, k>> \in locked : Serves(s, k) /\ <<x, s, k>> \in voted /\ <<x, k>> \in Writes
    /\ \A <<x, s, k>> \in locked, y \in Tx : <<y, s, k>> \in locked => x = y
    /\ \A <<x, s, k>> \in voted : x \in committed \/ x \in refused \/ <<x, s, k>> \in locked

Decisions ==
    /\ \A <<x, s, k>> \in locked : x \in committed => <<x, s>> \in decided /\ x \notin refused
    /\ \A <<x, s>> \in decided : phase[Home[x]] # "filling" /\ Home[x] \notin settled
    /\ \A x \in refused : x \in fenced \/ Home[x] \in gone
    /\ dropped \subseteq refused

THEOREM Listed /\ Replaced => OneServer
THEOREM Listed /\ Replaced /\ NothingIsLost => LatestValue
THEOREM Listed /\ Replaced /\ OwnerIsAhead => NeverBack

\* For the model on which the lemmas are tested.
OneFounder == [k \in Key |-> CHOOSE s \in Shard : TRUE]
AllKeys    == Tx \X Key
AnyHome    == [x \in Tx |-> CHOOSE s \in Shard : TRUE]
=============================================================================
