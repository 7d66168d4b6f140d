------------------------------- MODULE Proof --------------------------------
(***************************************************************************)
(* The lemmas that make the properties of RecoveryRules inductive:         *)
(*                                                                         *)
(*     tenet spec prove spec/recovery/Proof.cfg                            *)
(*                                                                         *)
(* CommittedSurvives follows from them by induction on the later view w.   *)
(* The quorum that committed position i in view u and the quorum that      *)
(* started w share a node.  Its report ranks at least (u, i), and so does  *)
(* the best report.  That report's entry at i comes from a view between u  *)
(* and w, or was committed before w.  Either way the hypothesis applies.   *)
(***************************************************************************)
EXTENDS RecoveryRules

\* For the test of the lemmas on a small model.
SmallLeads  == {<<v % 3, v>> : v \in View}
SmallQuorum == {Q \in SUBSET Node : \E m, n \in Q : m # n}

Within(l, k) == \A <<i, x>> \in l : 0 < i /\ i <= k
LogOf(r)     == reportLog[r.from][r.view]

\* A view is started once, by its primary, which alone extends its log.
OnePrimary ==
    /\ \A n \in Node : role[n] # "none" => <<n, view[n]>> \in Leads
    /\ \A n \in Node : role[n] = "collecting" => view[n] \notin started
    /\ \A n \in Node : role[n] = "primary" =>
           view[n] \in started /\ assigned[n] = viewLength[view[n]]
    /\ \A <<n, v>> \in Leads : v \in started => v <= view[n]

\* The log of a view is empty until the view starts.
ViewBounds ==
    \A v \in View :
        /\ v \notin started => viewLength[v] = 0
        /\ start[v] <= viewLength[v]
        /\ Within(viewLog[v], viewLength[v])

\* A view acknowledges and commits only what is in its log.
AckBounds    == \A n \in Node, v \in View : acked[n][v] <= viewLength[v]
CommitBounds == \A <<v, c>> \in commits : c <= viewLength[v]

\* A node has all that its last normal view began with.
NodeBounds ==
    \A n \in Node :
        /\ normal[n] \in started /\ normal[n] <= view[n]
        /\ start[normal[n]] <= length[n]
        /\ commit[n] <= length[n]
        /\ Within(log[n], length[n])

\* So has a reported log, which is from an earlier view.
ReportBounds ==
    \A r \in reports :
        /\ r.view <= view[r.from]
        /\ r.normal \in started /\ r.normal < r.view
        /\ start[r.normal] <= r.length
        /\ Within(LogOf(r), r.length)

\* Log l has the entries of view v after position j and up to k.
Matches(l, v, j, k) ==
    j < k => /\ k <= viewLength[v]
             /\ \A i \in Index : j < i /\ i <= k => Same(l, viewLog[v], i)

\* Up to its commit number, a log is that of a view that has committed it.  The
\* rest is from its last normal view.
LogHead ==
    \A n \in Node : commit[n] > 0 =>
        \E <<u, c>> \in commits :
            u <= view[n] /\ commit[n] <= c /\ Matches(log[n], u, 0, commit[n])
LogTail == \A n \in Node : Matches(log[n], normal[n], commit[n], length[n])

\* A reported log has the same two parts.
ReportedLog ==
    \A r \in reports : \E k \in Index :
        /\ k > 0 => \E <<u, c>> \in commits :
                        u < r.view /\ k <= c /\ Matches(LogOf(r), u, 0, k)
        /\ Matches(LogOf(r), r.normal, k, r.length)

\* A node's rank never falls below what it has acknowledged,
AckIsKept ==
    \A n \in Node, u \in View : acked[n][u] > 0 =>
        normal[n] > u \/ (normal[n] = u /\ length[n] >= acked[n][u])

\* nor does that of its reports for later views.
Covers(r, n) ==
    \A u \in View : u < r.view /\ acked[n][u] > 0 => AtLeast(r, u, acked[n][u])
AckIsReported == \A r \in reports : Covers(r, r.from)

\* A quorum has acknowledged each commit number.
CommitHasQuorum ==
    \A <<u, c>> \in commits : \E Q \in Quorum : \A n \in Q : acked[n][u] >= c

\* A chosen report covers the acknowledgments of a quorum, which has left all
\* earlier views.
ChosenHasQuorum ==
    \A r \in chosen :
        \E Q \in Quorum : \A n \in Q : view[n] >= r.view /\ Covers(r, n)

\* A view's log begins with the chosen one.
ChosenIsStart ==
    \A r \in chosen :
        /\ r \in reports /\ r.view \in started /\ start[r.view] = r.length
        /\ Matches(LogOf(r), r.view, 0, r.length)
StartIsChosen == \A v \in started : v > 0 => \E r \in chosen : r.view = v

\* The log of a view has exactly one operation at each of its positions.
NoGaps ==
    \A v \in View, i \in Index :
        0 < i /\ i <= viewLength[v] => \E x \in Op : <<i, x>> \in viewLog[v]
OneOpPerPosition ==
    \A v \in View, i \in Index, x, y \in Op :
        <<i, x>> \in viewLog[v] /\ <<i, y>> \in viewLog[v] => x = y

\* What is executed is committed in some view.
Committed(i, x) == \E <<u, c>> \in commits : i <= c /\ <<i, x>> \in viewLog[u]
ExecutedIsCommitted == \A <<i, x>> \in executed : Committed(i, x)

-----------------------------------------------------------------------------
\* Consequences of the lemmas.

\* Quorums intersect, so a view begins at or above every earlier commit.
ChosenCoversCommits ==
    \A r \in chosen, <<u, c>> \in commits :
        u < r.view /\ c > 0 => AtLeast(r, u, c)

\* Two views never commit different operations at one position.
CommitsAgree ==
    \A i \in Index, x, y \in Op : Committed(i, x) /\ Committed(i, y) => x = y

\* What a disk marks as committed is committed in some view.
StoredIsCommitted ==
    \A n \in Node : \A <<i, x>> \in log[n] : i <= commit[n] => Committed(i, x)

THEOREM CommitHasQuorum /\ ChosenHasQuorum => ChosenCoversCommits
THEOREM SurvivalByInduction ==
    /\ ViewBounds /\ CommitBounds /\ ReportBounds /\ ReportedLog
    /\ ChosenIsStart /\ StartIsChosen /\ ChosenCoversCommits
    => CommittedSurvives
THEOREM ViewBounds /\ OneOpPerPosition /\ CommittedSurvives => CommitsAgree
THEOREM NodeBounds /\ LogHead => StoredIsCommitted
THEOREM CommitsAgree /\ StoredIsCommitted /\ ExecutedIsCommitted => Agreement

\* The lemmas that each step needs.
THEOREM OnePrimary /\ Next => OnePrimary'
THEOREM OnePrimary /\ ReportBounds /\ Next => ViewBounds'
THEOREM OnePrimary /\ ViewBounds /\ NodeBounds /\ LogHead /\ LogTail
        /\ CommittedSurvives /\ Next => AckBounds'
THEOREM OnePrimary /\ ViewBounds /\ AckBounds /\ Next => CommitBounds'
THEOREM OnePrimary /\ ViewBounds /\ Next => NodeBounds'
THEOREM OnePrimary /\ NodeBounds /\ Next => ReportBounds'
THEOREM OnePrimary /\ ViewBounds /\ CommitBounds /\ NodeBounds /\ LogTail
        /\ CommittedSurvives /\ Next => LogHead'
THEOREM OnePrimary /\ ViewBounds /\ NodeBounds /\ Next => LogTail'
THEOREM OnePrimary /\ ViewBounds /\ ReportBounds /\ LogHead /\ LogTail /\ Next
        => ReportedLog'
THEOREM NodeBounds /\ Next => AckIsKept'
THEOREM ReportBounds /\ AckIsKept /\ Next => AckIsReported'
THEOREM CommitHasQuorum /\ Next => CommitHasQuorum'
THEOREM ReportBounds /\ AckIsReported /\ Next => ChosenHasQuorum'
THEOREM OnePrimary /\ ViewBounds /\ ReportBounds /\ Next => ChosenIsStart'
THEOREM StartIsChosen /\ Next => StartIsChosen'
THEOREM OnePrimary /\ ReportedLog /\ Next => NoGaps'
THEOREM OnePrimary /\ ViewBounds /\ ReportBounds /\ ReportedLog /\ Next
        => OneOpPerPosition'
THEOREM OnePrimary /\ ViewBounds /\ CommitBounds /\ CommittedSurvives /\ Next
        => ExecutedIsCommitted'
=============================================================================
