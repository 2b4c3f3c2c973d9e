#include "app/cli/quantity_variables.h"

#include "app/script/quantities.h"
#include "replay/protocol/link_timeout.h"

namespace stopline::app {

using namespace Qt::StringLiterals;

QStringList notesOnDurationVariables() {
    QStringList notes;
    for (const char* name :
         {agent::kLinkTimeoutVariable, "STOPLINE_READ_SECONDS", "STOPLINE_HISTORY_PATIENCE"}) {
        const QString text = qEnvironmentVariable(name);
        if (const auto time = readDuration(text, BareNumber::IsSeconds); !time && !text.isEmpty()) {
            notes << u"%1 needs a number of seconds, or a time such as 2m, not %2. The default applies"_s.arg(
                QLatin1StringView(name), refusedText(text, time));
        }
    }
    return notes;
}

} // namespace stopline::app
