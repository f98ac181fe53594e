/**
 * The direct exchange, in which a server's workers sum their pushes among themselves, by a
 * reduce-scatter and an all-gather. The workers that take part are its members. Each push is cut
 * into slices, and each slice has an owner that sums it. Otherwise the server's link would carry
 * every push and every answer. Here each link carries less than two compressed models each way,
 * however many workers there are, and an update takes two hops and is rounded twice, as through a
 * server. The server still checks and weighs every push, assigns the work, and holds the model.
 *
 * <pre>
 * a member pushes:     an Outline to the server, a Slice to each owner        DirectWorker
 * the server:          checks and weighs the outline, as it would the push    OutlinedPushes
 * at the round's end:  a Call with the weights to each owner, and a Slice     DirectRounds
 *                      of what only the server has, such as guests' pushes
 * an owner:            a Sum to all members and to the server                 SliceOwner
 * the server:          adds the sums, and answers with their names            NamedSums
 * </pre>
 *
 * <p>The server alone decides which sums count, so all members keep the same parameters. A member
 * that lacks a sum gets it from the server. A late slice is left out, and a receipt tells its
 * sender to add it to the next push. If that push never comes, the server assigns the steps again.
 *
 * <p>The members' last pushes carry every parameter, and share one last exchange. {@link
 * org.estafette.algorithm.scheduler.DirectPlan} has the rules.
 */
@NullMarked
package org.estafette.algorithm.server.direct;

import org.jspecify.annotations.NullMarked;
