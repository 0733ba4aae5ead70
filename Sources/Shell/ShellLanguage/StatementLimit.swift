import Platform

/// The size limit of a statement, in bytes. A longer one is a mistake, such as an unclosed quote; etcd refuses requests
/// over 1.5 MiB.
package let statementLimit = SizeLimit.standard.bytes
