// Puts the MI requests that read values under the time limit of stopline_gdb/machine/deadline.py.
#pragma once

#include "gdbmi/mi/mi_parser.h"

#include <QByteArray>

namespace stopline::mi {

/// A GdbSession owns one, and shows it the requests and the records of its gdb.
class ReadLimit {
  public:
    /// The bytes to send for a request's line, which begins with its token.
    [[nodiscard]] QByteArray around(const QByteArray& line) const;
    /// True if the record concerns only the limit. The result of an interrupted request becomes an error.
    bool take(Record& record);

  private:
    bool m_offered = false; ///< A gdb without Python has no limit.
    bool m_printerInterrupted = false;
};

} // namespace stopline::mi
