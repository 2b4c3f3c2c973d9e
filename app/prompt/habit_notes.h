#pragma once

#include <QStringList>

namespace stopline::app {

/// Tells once where a typed line does something else than in gdb or pdb. It covers the differences that
/// depend on the stop or the spelling; Command::unlikeGdb has the others. The prompt owns it.
class HabitNotes {
  public:
    struct Situation {
        bool inPython = false;
        bool inCaller = false; ///< The selected frame is not the program's innermost one.
    };

    /// The result is empty if there is nothing new to say.
    [[nodiscard]] QString take(const QString& line, Situation situation);

  private:
    QStringList m_told;
};

} // namespace stopline::app
