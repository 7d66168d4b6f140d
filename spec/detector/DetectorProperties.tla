------------------------- MODULE DetectorProperties -------------------------
\* The properties are in Detector.tla.  This module is for your models that extend it.
EXTENDS Detector
=============================================================================
