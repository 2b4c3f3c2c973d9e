#include "app/window/question_dialog.h"

#include "replay/session/api/uses.h"

#include <QMessageBox>
#include <QPointer>
#include <QPushButton>

namespace stopline::app {

void askInDialogs(replay::Uses<replay::NoticeApi> session, QWidget* window) {
    session.notices().setAsker([parent = QPointer<QWidget>(window)](const replay::Question& question,
                                                                    const replay::NoticeApi::Answer& answer) {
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
