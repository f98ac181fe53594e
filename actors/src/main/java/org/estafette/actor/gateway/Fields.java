package org.estafette.actor.gateway;

import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The fields of message records, so that a new message needs no code in this package. */
final class Fields {
  private static final ClassValue<List<Field>> OF =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          return Stream.of(type.getRecordComponents()).map(Field::of).toList();
        }
      };

  private Fields() {}

  record Field(String name, boolean nullable, Method accessor) {
    private static Field of(RecordComponent c) {
      return new Field(
          c.getName(), c.getAnnotatedType().isAnnotationPresent(Nullable.class), c.getAccessor());
    }

    @Nullable Object in(Object record) {
      try {
        return accessor.invoke(record);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("cannot read " + accessor, e);
      }
    }
  }

  static List<Field> of(Class<?> record) {
    return OF.get(record);
  }
}
