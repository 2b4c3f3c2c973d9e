#include "app/cli/consent_option.h"

namespace stopline::app {

QCommandLineOption consentOption() {
    return {
        QStringLiteral("yes"),
        QStringLiteral("Agree to run code from another person's recording, and to runs of check --explore "
                       "that cannot be contained.")};
}

} // namespace stopline::app
