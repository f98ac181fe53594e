package org.estafette.algorithm.server;

import org.estafette.algorithm.Header;
import org.estafette.algorithm.Outcome;

/** A push that a server has refused, and the reason. */
record RefusedPush(Header header, Outcome.Refused why) {}
