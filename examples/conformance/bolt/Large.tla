---- MODULE Large ----
EXTENDS Bolt
====
