package org.estafette.actor.manage;

import akka.actor.ActorSystem;
import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.server.AllDirectives;
import akka.http.javadsl.server.Route;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.estafette.actor.control.Dismissal;
import org.estafette.training.text.Json;

/**
 * Leave and down of a member, with the requests and answers of Akka Management. Whatever this route
 * rejects is left to Akka's, which explains it.
 */
final class MemberCommands extends AllDirectives {
  private final ActorSystem system;

  MemberCommands(ActorSystem system) {
    this.system = system;
  }

  Route route() {
    return extractUri(uri ->
        members()
            .filter(member -> AkkaRoutes.names(uri.path(), member.address()))
            .findFirst()
            .map(member -> commands(member, uri.path()))
            .orElseGet(this::reject));
  }

  private Route commands(Member member, String path) {
    return concat(
        delete(() -> dismiss(member, false, path)),
        put(() ->
            formField(
                "operation",
                operation ->
                    switch (operation.toLowerCase(Locale.ROOT)) {
                      case "leave" -> dismiss(member, false, path);
                      case "down" -> dismiss(member, true, path);
                      default -> reject();
                    })));
  }

  private Route dismiss(Member member, boolean down, String path) {
    if (holdsRun(member)) {
      return complete(
          Problem.of(
              Problem.CONFLICT,
              "Not allowed in the run's current state",
              409,
              member.address()
                  + " is the coordinator or its launcher (expected a node that the run can do"
                  + " without); end the run with a checkpoint by `estafette stop` or POST"
                  + " /estafette/run/stop",
              path));
    }
    new Dismissal(down).give(system, member);
    String message = (down ? "Downing " : "Leaving ") + member.address();
    return complete(
        HttpResponse.create()
            .withEntity(
                ContentTypes.APPLICATION_JSON,
                Json.LINES.createObjectNode().put("message", message).toString()));
  }

  /** Of the nodes that can have the server, the oldest has it. */
  private boolean holdsRun(Member member) {
    Set<MemberStatus> present = Set.of(MemberStatus.up(), MemberStatus.leaving());
    return List.of("launcher", "server").stream()
        .flatMap(role ->
            members()
                .filter(m -> m.hasRole(role) && present.contains(m.status()))
                .min(Member.ageOrdering())
                .stream())
        .anyMatch(member::equals);
  }

  private Stream<Member> members() {
    return StreamSupport.stream(Cluster.get(system).state().getMembers().spliterator(), false);
  }
}
