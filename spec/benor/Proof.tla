------------------------------- MODULE Proof -------------------------------
\* The lemmas that make the properties of BenOrRules inductive.
EXTENDS BenOrRules

OneVote == \A <<n, r, p, x>> \in votes : MayVote(n, r, p, x)
Echoed == \A r \in Round, v \in Value : Some(r, "echo", v) => Unanimous(r, "report", v)
Confirmed == \A r \in Round, v \in Value : Some(r, "confirm", v) => Unanimous(r, "echo", v)
Abstained == \A r \in Round : Some(r, "confirm", "abstain") => Complete(r, "echo")
Decided == \A <<r, v>> \in decisions : Unanimous(r, "confirm", v)
Proposed == \A <<n, r, p, x>> \in votes, v \in Value : x \in {v, "abstain"} => v \in proposed

\* A vote against v shows that no earlier round can decide v.
Excluded(r, v) == \/ Unanimous(r, "confirm", "abstain")
                  \/ \E w \in Value : w # v /\ Some(r, "confirm", w)
Locked == \A <<n, s, p, x>> \in votes, r \in Round, v \in Value : r < s /\ x # v => Excluded(r, v)

OneEcho == \A r \in Round : ~(Some(r, "echo", "no") /\ Some(r, "echo", "yes"))
NotExcluded == \A <<r, v>> \in decisions : ~Excluded(r, v)

THEOREM OneVote /\ Next => OneVote'
THEOREM Echoed /\ Next => Echoed'
THEOREM Confirmed /\ Next => Confirmed'
THEOREM Abstained /\ Next => Abstained'
THEOREM Decided /\ Next => Decided'
THEOREM Proposed /\ Next => Proposed'
THEOREM Locked /\ Next => Locked'
THEOREM OneVote /\ Echoed => OneEcho
THEOREM OneVote /\ OneEcho /\ Confirmed /\ Decided => NotExcluded
THEOREM Decided /\ Locked /\ NotExcluded => Agreement
THEOREM Decided /\ Proposed => Validity
THEOREM OneEcho /\ Abstained => Binding

\* The quorums of the small model on which the lemmas are tested.
Majorities == {{1, 2}, {1, 3}, {2, 3}}
=============================================================================
