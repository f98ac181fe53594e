package org.estafette.release;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The fields of the JSON that is written from records, as lines such as {@code .pushes.applied
 * integer}. Unlike a sample, the types also show the fields that only some runs have.
 */
final class RecordFields {
  private final ObjectMapper mapper;
  private final Set<String> fields = new TreeSet<>();

  private RecordFields(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  /** The fields of each output that the {@link Product} has. */
  static Map<String, Set<String>> byOutput() throws ReflectiveOperationException {
    ObjectMapper lines = Product.mapper("Json", "LINES");
    Map<String, Set<String>> all = new LinkedHashMap<>();
    all.put(
        "summary.json, train --json, simulate --json",
        of(Product.mapper("Json", "PRETTY"), "record.Summary"));
    all.put("metrics.jsonl, events --json", of(lines, "record.Metric"));
    all.put("runs --json", of(lines, "FolderOverview", "RunOverview"));
    all.put("topology --json", of(Product.mapper("TopologyReport", "MAPPER"), "TopologyReport"));
    all.put("cache --json", of(lines, "CacheListing"));
    all.put("cache clean --json", of(lines, "CacheListing$Cleaning"));
    all.put("sweep --json, in best", of(lines, "sweep.Trial"));
    all.put("sweep --json, in tunability", of(lines, "Standings$Figures"));
    all.put("soak --minutes --json", of(new ObjectMapper(), "SoakVerdict"));
    all.values().removeIf(Set::isEmpty);
    return all;
  }

  /** The fields of a record, given by the names that it has had, the newest first. */
  private static Set<String> of(ObjectMapper mapper, String... names)
      throws ClassNotFoundException {
    for (String name : names) {
      Optional<Class<?>> type = Product.find(name);
      if (type.isPresent()) {
        RecordFields found = new RecordFields(mapper);
        found.add("", mapper.constructType(type.get()));
        return found.fields;
      }
    }
    return Set.of();
  }

  private void add(String path, JavaType type) {
    Class<?> raw = type.getRawClass();
    JsonSubTypes subtypes = raw.getAnnotation(JsonSubTypes.class);
    if (subtypes != null) {
      String tag = raw.getAnnotation(JsonTypeInfo.class).property();
      for (JsonSubTypes.Type subtype : subtypes.value()) {
        add(path + "(" + tag + "=" + subtype.name() + ")", mapper.constructType(subtype.value()));
      }
    } else if (type.isContainerType()) {
      add(path + (type.isMapLikeType() ? ".*" : "[]"), type.getContentType());
    } else if (raw.isEnum()) {
      for (Object constant : raw.getEnumConstants()) {
        JsonNode value = mapper.valueToTree(constant);
        fields.add(path + " " + value);
      }
    } else if (raw.isRecord()) {
      for (BeanPropertyDefinition field :
          mapper.getSerializationConfig().introspect(type).findProperties()) {
        add(path + "." + field.getName(), field.getPrimaryType());
      }
    } else {
      fields.add(path + " " + kind(raw));
    }
  }

  private static String kind(Class<?> type) {
    String name = type.getSimpleName().toLowerCase(Locale.ROOT);
    return switch (name) {
      case "int", "long" -> "integer";
      case "float", "double" -> "number";
      default -> name;
    };
  }
}
