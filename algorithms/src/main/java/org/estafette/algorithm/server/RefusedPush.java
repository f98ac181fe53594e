package org.estafette.algorithm.server;

import org.estafette.algorithm.Header;
import org.estafette.algorithm.Outcome;

record RefusedPush(Header header, Outcome.Refused why) {}
