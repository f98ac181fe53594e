package org.estafette.training.config.section;

/** How the nodes of a run find, trust and reach each other. */
public record NetworkSections(
    ChannelSection channel,
    ClusterSection cluster,
    GatewaySection gateway,
    ManagementSection management,
    SecuritySection security,
    FilesSection files) {}
