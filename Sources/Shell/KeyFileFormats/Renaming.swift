import Essentials
import Keyspace

/// The names that keys get from `--strip` and `--into`.
///
///     --strip /prod --into /staging      /prod/db/port  ->  /staging/db/port
///     --into /copy                       /prod/db/port  ->  /copy/prod/db/port
package struct Renaming {
  /// The prefixes to remove and to add. Each ends in a slash, or is empty if its flag is absent.
  package let strip: Data
  package let into: Data

  package init(strip: Data, into: Data) {
    self.strip = DirectoryPath.prefix(of: strip)
    self.into = DirectoryPath.prefix(of: into)
  }

  package var isNone: Bool { strip.isEmpty && into.isEmpty }
  /// True if renamed keys stay distinct and in order. With `--into` alone, `a` and `/a` get the same name.
  package var keepsOrder: Bool { into.isEmpty || !strip.isEmpty }

  /// The renamed key; nil if the key is outside the stripped directory, or its new name would be empty.
  package func newName(of key: Data) -> Data? {
    if strip.isEmpty { return into.isEmpty ? key : joined(into, key) }
    guard key.starts(with: strip) else { return nil }
    let name = into + key.dropFirst(strip.count)
    return name.isEmpty ? nil : name
  }

  /// The keys that would get this name.
  package func oldNames(of key: Data) -> [Data] {
    guard key.starts(with: into) else { return [] }
    let rest = key.dropFirst(into.count)
    let isOneToOne = keepsOrder
    return isOneToOne ? [strip + rest] : [Data(rest), [DirectoryPath.separator] + rest]
  }

  /// A key's name in an export, from which `import --into` restores the key; nil if the key is outside `strip`.
  func exportedName(of key: Data) -> Data? {
    if strip.isEmpty { return key }
    guard key.starts(with: strip) else { return nil }
    let rest = key.dropFirst(strip.count)
    // On import, `joined` absorbs one leading slash, so add one if the rest is empty or begins with a slash.
    return rest.isEmpty || rest.first == DirectoryPath.separator ? [DirectoryPath.separator] + rest : Data(rest)
  }
}

/// Joins two parts of a key with one slash.
package func joined(_ parent: Data, _ name: Data) -> Data {
  let slash = DirectoryPath.separator
  return (parent.last == slash ? parent.dropLast() : parent) + (name.first == slash ? name : [slash] + name)
}
