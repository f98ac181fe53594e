package org.estafette.training.security;

import java.nio.file.Path;
import java.util.List;

/**
 * A description of a key folder, without secrets.
 *
 * @param certificates the authority's and the node's
 * @param channelFingerprint identifies the channel key without revealing it; empty if there is no
 *     valid one
 * @param hasAuthority whether the folder has the authority's key, with which more nodes can be
 *     certified
 * @param problems why the folder cannot be used; empty if it can
 * @param warnings problems that should be fixed
 */
public record KeyInspection(
    Path folder,
    List<CertificateInfo> certificates,
    String channelFingerprint,
    boolean hasAuthority,
    List<String> problems,
    List<String> warnings) {}
