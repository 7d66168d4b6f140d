------------------------------- MODULE Gossip -------------------------------
(***************************************************************************)
(* Membership without a disk, in which departed members are forgotten: the *)
(* rules that detector/internal/mesh adds to the probes of Detector.       *)
(*                                                                         *)
(* One observer watches the successive processes of one name.  The other   *)
(* members are its environment: at any time, they may claim that any       *)
(* process that has ever run is alive or dead.  That covers gossip of any  *)
(* age, as from a member that was paused.  Detector is reduced to its      *)
(* verdict, which may be wrong.  Times count down on the observer's clock; *)
(* the processes have no clock and no storage.                             *)
(*                                                                         *)
(* An input that the observer must ignore is a step that changes nothing.  *)
(* So the comparison with the code also tries such inputs.                 *)
(***************************************************************************)
EXTENDS Integers

CONSTANTS
    MaxStarts,      \* how many processes there are
    MaxMistakes,    \* how many verdicts may be wrong
    Validity,       \* how long a nonce is valid; a cookie is valid for twice as long
    Retention       \* how long a departed process is remembered

VARIABLES
    starts,         \* how many processes have started
    running,        \* the ID of the running process, or 0
    incarnation,    \* the last incarnation of each process
    view,           \* the status of each ID at the observer
    known,          \* the incarnation to which that status applies
    kept,           \* how much longer it remembers each dead ID
    proof,          \* whether its last handshake with each ID uses a "nonce" or a "cookie"
    valid,          \* how much longer that nonce or cookie is valid
    response,       \* the incarnation in the response to it, or None; a response may arrive at any time
    mistakes,       \* how many verdicts were wrong
    buried          \* history: the last incarnation that was declared dead after its process had stopped, or None

processes == <<starts, running, incarnation>>
members == <<view, known, kept>>
handshakes == <<proof, valid, response>>
history == <<mistakes, buried>>
vars == <<processes, members, handshakes, history>>

\* How often a process may begin a new incarnation. A model may set another number.
MaxRefutations == 0

IDs == 1..MaxStarts
Incarnations == 0..MaxRefutations
Claims == {"alive", "suspect", "dead", "left"}
None == -1

Listed(i) == view[i] \in {"alive", "suspect"}

\* Process i has had incarnation t.
Existed(i, t) == i <= starts /\ t <= incarnation[i]

-----------------------------------------------------------------------------
\* The processes

\* A counter stands for random IDs that do not collide.
\* Go: drawIdentity
DrawIdentity ==
    /\ running = 0 /\ starts < MaxStarts
    /\ starts' = starts + 1
    /\ running' = starts + 1
    /\ UNCHANGED <<incarnation, members, handshakes, history>>

\* The process crashes or leaves.
Crash ==
    /\ running # 0
    /\ running' = 0
    /\ UNCHANGED <<starts, incarnation, members, handshakes, history>>

\* Some member has accused the process, which refutes that.
\* Go: contradict
Contradict(i) ==
    /\ running = i /\ incarnation[i] < MaxRefutations
    /\ incarnation' = [incarnation EXCEPT ![i] = @ + 1]
    /\ UNCHANGED <<starts, running, members, handshakes, history>>

Respond(i) ==
    /\ running = i /\ valid[i] > 0 /\ response[i] = None
    /\ response' = [response EXCEPT ![i] = incarnation[i]]
    /\ UNCHANGED <<processes, members, proof, valid, history>>

\* The process returns the observer's nonce in a welcome.
\* Go: handleIntro
HandleIntro(i) == proof[i] = "nonce" /\ Respond(i)

\* The process returns the observer's cookie in an intro.
\* Go: handleChallenge
HandleChallenge(i) == proof[i] = "cookie" /\ Respond(i)

-----------------------------------------------------------------------------
\* The observer's handshakes

\* Earlier responses do not match the new nonce or cookie.
Begin(i, kind, time) ==
    /\ i <= starts /\ valid[i] = 0
    /\ proof' = [proof EXCEPT ![i] = kind]
    /\ valid' = [valid EXCEPT ![i] = time]
    /\ response' = [response EXCEPT ![i] = None]
    /\ UNCHANGED <<processes, members, history>>

\* Go: startGreeting
StartGreeting(i) == Begin(i, "nonce", Validity)

\* The observer responds to a hello, which may be of any age.
\* Go: cookie
Cookie(i) == Begin(i, "cookie", 2 * Validity)

Believe(i, status, t) ==
    /\ view' = [view EXCEPT ![i] = status]
    /\ known' = [known EXCEPT ![i] = t]
    /\ kept' = [kept EXCEPT ![i] = 0]

\* A response arrives. It counts only while its nonce or cookie is valid. A nonce is
\* then used up. A cookie is not, since the observer does not store it.
\* Go: admit
Admit(i) ==
    /\ response[i] # None
    /\ IF valid[i] > 0 /\ (view[i] = "unknown" \/ response[i] > known[i])
       THEN Believe(i, "alive", response[i])
       ELSE UNCHANGED members
    /\ valid' = [valid EXCEPT ![i] = IF proof[i] = "nonce" THEN 0 ELSE @]
    /\ UNCHANGED <<processes, proof, response, history>>

-----------------------------------------------------------------------------
\* The observer's member list

\* The observer declares incarnation t dead.
Bury(i, t) ==
    /\ IF running = i
       THEN mistakes < MaxMistakes /\ mistakes' = mistakes + 1 /\ UNCHANGED buried
       ELSE buried' = [buried EXCEPT ![i] = t] /\ UNCHANGED mistakes
    /\ view' = [view EXCEPT ![i] = "dead"]
    /\ known' = [known EXCEPT ![i] = t]
    /\ kept' = [kept EXCEPT ![i] = Retention]

\* The process fails its probes, or another one responds at its address.
\* Go: depart
Depart(i) ==
    /\ Listed(i)
    /\ Bury(i, known[i])
    /\ UNCHANGED <<processes, handshakes>>

\* The port of the process seems closed. That counts only against a suspect.
\* Go: Refused
Refused(i) ==
    /\ i <= starts
    /\ IF view[i] = "suspect" THEN Bury(i, known[i]) ELSE UNCHANGED <<members, history>>
    /\ UNCHANGED <<processes, handshakes>>

\* Only a process itself announces that it leaves, so the others pass on the truth.
Possible(i, claim, t) ==
    /\ Existed(i, t)
    /\ claim = "left" => running # i /\ t = incarnation[i]

\* Another member makes a claim about incarnation t. Except for a farewell,
\* hearsay only raises and withdraws suspicions of live members.
\* Go: screen
Screen(i, claim, t) ==
    /\ Possible(i, claim, t)
    /\ CASE Listed(i) /\ claim = "left" ->
              Bury(i, t)
         [] Listed(i) /\ claim = "alive" /\ t > known[i] ->
              Believe(i, "alive", t) /\ UNCHANGED history
         [] Listed(i) /\ claim \in {"suspect", "dead"} /\ t >= known[i] ->
              Believe(i, "suspect", t) /\ UNCHANGED history
         [] view[i] = "dead" /\ claim \in {"dead", "left"} /\ t > known[i] ->
              known' = [known EXCEPT ![i] = t] /\ UNCHANGED <<view, kept, history>>
         [] OTHER ->
              UNCHANGED <<members, history>>
    /\ UNCHANGED <<processes, handshakes>>

\* The process itself says that it is alive in incarnation t, in a message of any
\* age. A new incarnation revives a member that is still remembered.
\* Go: handleSwim
HandleSwim(i, t) ==
    /\ Existed(i, t)
    /\ IF view[i] # "unknown" /\ t > known[i] THEN Believe(i, "alive", t) ELSE UNCHANGED members
    /\ UNCHANGED <<processes, handshakes, history>>

Due(i) == view[i] = "dead" /\ kept[i] = 0

\* Forgetting a buried process buries all its incarnations.
\* Go: forget
Forget ==
    /\ view' = [i \in IDs |-> IF Due(i) THEN "unknown" ELSE view[i]]
    /\ known' = [i \in IDs |-> IF Due(i) THEN 0 ELSE known[i]]
    /\ buried' = [i \in IDs |-> IF Due(i) /\ buried[i] # None THEN incarnation[i] ELSE buried[i]]
    /\ UNCHANGED <<processes, kept, handshakes, mistakes>>

Later(times) == [i \in IDs |-> IF times[i] > 0 THEN times[i] - 1 ELSE 0]

Tick ==
    /\ kept' = Later(kept) /\ valid' = Later(valid)
    /\ UNCHANGED <<processes, view, known, proof, response, history>>

-----------------------------------------------------------------------------
Init ==
    /\ starts = 0 /\ running = 0 /\ incarnation = [i \in IDs |-> 0]
    /\ view = [i \in IDs |-> "unknown"] /\ known = [i \in IDs |-> 0] /\ kept = [i \in IDs |-> 0]
    /\ proof = [i \in IDs |-> "nonce"] /\ valid = [i \in IDs |-> 0] /\ response = [i \in IDs |-> None]
    /\ mistakes = 0 /\ buried = [i \in IDs |-> None]

Next ==
    \/ DrawIdentity \/ Crash \/ Tick \/ Forget
    \/ \E i \in IDs : Contradict(i) \/ HandleIntro(i) \/ HandleChallenge(i)
    \/ \E i \in IDs : StartGreeting(i) \/ Cookie(i) \/ Admit(i) \/ Depart(i) \/ Refused(i)
    \/ \E i \in IDs, t \in Incarnations : HandleSwim(i, t)
    \/ \E i \in IDs, claim \in Claims, t \in Incarnations : Screen(i, claim, t)

\* Crashes are detected, and of infinitely many handshakes some complete in time.
Fairness ==
    /\ WF_vars(Tick) /\ WF_vars(Forget)
    /\ \A i \in IDs :
         /\ WF_vars(StartGreeting(i)) /\ SF_vars(Respond(i)) /\ SF_vars(Admit(i))
         /\ WF_vars(running # i /\ Depart(i))

FairSpec == Init /\ [][Next]_vars /\ Fairness

-----------------------------------------------------------------------------
\* A process that has stopped and was declared dead never returns once it is
\* forgotten. Until then, it returns only if it had begun a later incarnation.
NoResurrection == \A i \in IDs : Listed(i) => known[i] > buried[i]

\* Only the observer's own mistake marks a running process as dead: no hearsay, and no verdict on its predecessor.
DeathsAreFirstHand == running # 0 /\ view[running] = "dead" => mistakes > 0

TheDepartedAreForgotten == \A i \in IDs : <>[](running # i) => <>[](view[i] = "unknown")

TheRunningAreListed == \A i \in IDs : <>[](running = i) => <>[]Listed(i)
=============================================================================
