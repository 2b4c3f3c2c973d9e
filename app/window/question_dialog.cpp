#include "app/window/question_dialog.h"

#include "app/cli/session_setup.h"
#include "app/widgets/question_box.h"
#include "replay/debugger/session/api/uses.h"

#include <QMessageBox>
#include <QPointer>

namespace stopline::app {

void askInDialogs(replay::Uses<replay::NoticeApi> session, QWidget* window) {
    setUsersAsker(session, [parent = QPointer<QWidget>(window)](const replay::Question& question,
                                                                const replay::NoticeApi::Answer& answer) {
        newQuestionBox(question, answer, parent)->open();
    });
}

} // namespace stopline::app
