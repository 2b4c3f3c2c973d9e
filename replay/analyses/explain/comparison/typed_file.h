// Compares a written file with that of a good run, and takes the types of raw bytes from their writes.
#pragma once

#include "replay/analyses/explain/inquest/inquest.h"
#include "replay/analyses/explain/results/file_comparison.h"

namespace stopline::replay {

/// One file of the examined job. The plan that compares the file owns this object, which keeps the types
/// that have been found, so that a second comparison needs no further search. It must not outlive the
/// inquest.
class TypedFile {
  public:
    TypedFile(Inquest& inquest, QString path) : m_inquest(inquest), m_path(std::move(path)) {}

    /// Bytes whose write tells no type are compared as bytes.
    Task<explain::OutputComparison> compare(explain::GoodFile good, explain::FileRules rules);

  private:
    Task<data_files::RawRun> findRun(data_files::RawSpot spot);

    Inquest& m_inquest;
    QString m_path;
    /// It is indexed by the offsets at which they begin.
    std::map<std::uint64_t, data_files::Element::Type> m_types;
    int m_searches = 0;
};

} // namespace stopline::replay
