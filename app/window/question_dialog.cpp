#include "app/window/question_dialog.h"

#include "replay/session/session.h"
#include "replay/session/session_parts.h"

#include <QMessageBox>
#include <QPointer>
#include <QPushButton>

namespace stopline::app {

void askInDialogs(replay::Session& session, QWidget* window) {
    session.parts().notices.setAsker([parent =
                                          QPointer<QWidget>(window)](const replay::Question& question,
                                                                     const replay::Notices::Answer& answer) {
        auto* box =
            new QMessageBox(QMessageBox::Warning, question.title, question.text, QMessageBox::Cancel, parent);
        box->setTextFormat(Qt::PlainText);
        box->setAttribute(Qt::WA_DeleteOnClose);
        const QPushButton* proceed = box->addButton(question.acceptLabel, QMessageBox::AcceptRole);
        box->setDefaultButton(QMessageBox::Cancel);
        QObject::connect(box, &QDialog::finished, box,
                         [box, proceed, answer] { answer(box->clickedButton() == proceed); });
        box->open();
    });
}

} // namespace stopline::app
