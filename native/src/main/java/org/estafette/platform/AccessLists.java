package org.estafette.platform;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.UserPrincipal;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Makes and reads the access control lists of Windows. */
final class AccessLists {
  /** On Windows it includes the domain, without which a name can also mean the computer. */
  private static final String USER =
      ProcessHandle.current().info().user().orElseGet(() -> System.getProperty("user.name"));

  private static final Set<AclEntryPermission> ACCESS =
      EnumSet.of(
          AclEntryPermission.READ_DATA,
          AclEntryPermission.WRITE_DATA,
          AclEntryPermission.APPEND_DATA,
          AclEntryPermission.WRITE_ACL,
          AclEntryPermission.WRITE_OWNER);

  private AccessLists() {}

  private record Attribute(String name, List<AclEntry> value)
      implements FileAttribute<List<AclEntry>> {}

  static UserPrincipal user(FileSystem files) throws IOException {
    return files.getUserPrincipalLookupService().lookupPrincipalByName(USER);
  }

  /** A list that allows this user everything and others nothing. A folder passes it on. */
  static FileAttribute<List<AclEntry>> forUser(FileSystem files, boolean folder)
      throws IOException {
    AclEntry.Builder entry =
        AclEntry.newBuilder()
            .setType(AclEntryType.ALLOW)
            .setPrincipal(user(files))
            .setPermissions(EnumSet.allOf(AclEntryPermission.class));
    if (folder) {
      entry.setFlags(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT);
    }
    return new Attribute("acl:acl", List.of(entry.build()));
  }

  /**
   * This user, and those who control the user's home: the system and the administrators, who also
   * own what an elevated process creates. Their names depend on the language of Windows.
   */
  static Set<UserPrincipal> trusted(FileSystem files) throws IOException {
    Set<UserPrincipal> trusted = new HashSet<>(Set.of(user(files)));
    try {
      Path home = files.getPath(System.getProperty("user.home"));
      trusted.addAll(allowed(home, Set.of(AclEntryPermission.WRITE_ACL)));
    } catch (IOException | InvalidPathException e) {
      // A service may have no home.
    }
    return trusted;
  }

  static @Nullable String exposure(Path file) throws IOException {
    Set<UserPrincipal> trusted = trusted(file.getFileSystem());
    List<String> others =
        allowed(file, ACCESS).stream()
            .filter(who -> !trusted.contains(who))
            .map(UserPrincipal::getName)
            .toList();
    if (others.isEmpty()) {
      return null;
    }
    return file
        + " is open to "
        + String.join(", ", others)
        + " (expected only "
        + USER
        + "); icacls \""
        + file
        + "\" /inheritance:r /grant:r \""
        + USER
        + ":F\" /remove:g \""
        + String.join("\" \"", others)
        + "\"";
  }

  /** The users and groups that have any of these permissions. */
  private static List<UserPrincipal> allowed(Path path, Set<AclEntryPermission> permissions)
      throws IOException {
    AclFileAttributeView view = Files.getFileAttributeView(path, AclFileAttributeView.class);
    if (view == null) {
      throw new IOException("its file system has neither permissions nor access control lists");
    }
    return view.getAcl().stream()
        .filter(entry -> entry.type() == AclEntryType.ALLOW)
        .filter(entry -> !entry.flags().contains(AclEntryFlag.INHERIT_ONLY))
        .filter(entry -> !Collections.disjoint(entry.permissions(), permissions))
        .map(AclEntry::principal)
        .distinct()
        .toList();
  }
}
