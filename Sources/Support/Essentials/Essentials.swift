// Exports only the core of Foundation where possible. Loading all of it takes longer than running a short command.
#if canImport(FoundationEssentials)
  @_exported import FoundationEssentials
#else
  @_exported import Foundation
#endif
